package io.whatnot.core.wire;

import io.grpc.ManagedChannel;
import java.util.concurrent.CompletableFuture;

/** Where a client has its tokens from, with which it shows nodes who it is. */
public interface Tokens {
    /**
     * A token for one call, soon. Must not block.
     *
     * @param channel to the node that is called, which may be asked for one
     */
    CompletableFuture<String> next(ManagedChannel channel);

    /** A node did not accept that token. Tells whether another may do, so that it is worth trying again. */
    boolean mayDoBetter(String refused);
}
