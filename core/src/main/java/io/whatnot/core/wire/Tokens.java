package io.whatnot.core.wire;

import io.whatnot.core.grpc.GrpcChannel;
import java.util.concurrent.CompletableFuture;

/** Supplies the tokens with which a client authenticates to nodes. */
public interface Tokens {
    /** The size of the largest token. Issuers that list a user's groups in it need more than the usual 8 KiB. */
    int BYTES_MAX = 32 << 10;

    /** The most that a node accepts as the headers of one request: the largest token, and 8 KiB for the others. */
    int HEADER_BYTES_MAX = BYTES_MAX + (8 << 10);

    /** The error message for a token above {@link #BYTES_MAX}. */
    static String tooLarge(String token) {
        return "the token has " + token.length() + " bytes, but the limit is " + BYTES_MAX
                + ". Let its issuer leave out large claims, such as groups: Whatnot uses only the claim sub as the user";
    }

    /**
     * Returns a token for one call, asynchronously. Must not block.
     *
     * @param channel the channel to the called node, which can be used to request a token
     */
    CompletableFuture<String> next(GrpcChannel channel);

    /** Called when a node rejects a token. Returns whether a retry with a new token may succeed. */
    boolean mayDoBetter(String refused);
}
