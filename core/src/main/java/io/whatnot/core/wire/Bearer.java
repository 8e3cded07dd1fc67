package io.whatnot.core.wire;

import io.whatnot.core.grpc.ClientCall;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.Status;
import io.whatnot.core.wire.StreamFailure.Kind;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Starts one call with a token, if there is any, in the {@code authorization} header of RFC 6750. */
final class Bearer {
    private final @Nullable Tokens tokens;
    private final GrpcChannel channel;
    private volatile @Nullable String shown;

    Bearer(@Nullable Tokens tokens, GrpcChannel channel) {
        this.tokens = tokens;
        this.channel = channel;
    }

    void start(ClientCall call) {
        if (tokens == null) {
            call.start(Map.of());
            return;
        }
        CompletableFuture<Tokens> source = CompletableFuture.completedFuture(tokens);
        var _ = source.thenCompose(same -> same.next(channel)).whenComplete((token, failure) -> {
            if (failure != null) {
                call.cancel(statusOf(failure));
            } else if (token.length() > Tokens.BYTES_MAX) {
                call.cancel(new Status(Code.UNAUTHENTICATED, Tokens.tooLarge(token)));
            } else {
                shown = token;
                call.start(Map.of("authorization", "Bearer " + token));
            }
        });
    }

    private static Status statusOf(Throwable failure) {
        Status status = Status.of(failure);
        String why = Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
        return status.code() == Code.UNKNOWN
                ? new Status(Code.UNAUTHENTICATED, "could not get a token: " + why)
                : status;
    }

    /** Makes an authentication failure retryable if a new token may succeed. Returns other failures unchanged. */
    StreamFailure judged(StreamFailure why) {
        String token = shown;
        return why.kind() == Kind.UNAUTHENTICATED && tokens != null && token != null && tokens.mayDoBetter(token)
                ? new StreamFailure(Kind.UNREACHABLE, why.message())
                : why;
    }
}
