package io.whatnot.client.internal.wire;

import io.whatnot.client.Credentials;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.wire.Tokens;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Tokens that the application supplies. */
public final class SuppliedTokens implements Tokens {
    private final Credentials.Token credentials;
    private final Executor executor;
    private @Nullable String refused;

    /**
     * @param executor where the application's code runs, which may block
     */
    public SuppliedTokens(Credentials.Token credentials, Executor executor) {
        this.credentials = credentials;
        this.executor = executor;
    }

    @Override
    public CompletableFuture<String> next(GrpcChannel channel) {
        return CompletableFuture.supplyAsync(
                () -> {
                    String supplied = credentials.tokens().get();
                    if (supplied == null) {
                        throw new IllegalStateException("the supplier returned null");
                    }
                    // It often comes straight from a file, with a byte order mark and a line end.
                    String token = supplied.replaceFirst("^\uFEFF", "").strip();
                    if (!token.matches("[\\x21-\\x7e]+")) {
                        throw new IllegalStateException(
                                "the supplier returned an invalid token: a token is one word of ASCII characters");
                    }
                    return token;
                },
                executor);
    }

    /** Returns false if the same token was refused twice in a row, because a third attempt would fail too. */
    @Override
    public synchronized boolean mayDoBetter(String token) {
        boolean isAnother = !token.equals(refused);
        refused = token;
        return isAnother;
    }
}
