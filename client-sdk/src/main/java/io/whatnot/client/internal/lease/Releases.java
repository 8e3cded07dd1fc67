package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import java.util.concurrent.CompletableFuture;

/** For those who must know when a lease has ended. */
public final class Releases {
    private Releases() {}

    /** Releases a lease that is not cached. The future has the revision of its end, or 0 if it has ended otherwise. It never fails. */
    public static CompletableFuture<Long> withRevision(LeaseContext ordinary) {
        ClientLease lease = (ClientLease) ordinary;
        return lease.release().thenApply(nothing -> lease.releasedAt);
    }
}
