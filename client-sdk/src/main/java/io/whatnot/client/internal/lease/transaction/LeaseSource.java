package io.whatnot.client.internal.lease.transaction;

import io.whatnot.client.internal.lease.LeaseKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Where a request gets its lease.
 *
 * @param releasesEarly whether its leases end when they are closed, also inside a {@link DatabaseTransaction}
 */
public record LeaseSource(LeaseKeeper keeper, String namespace, boolean releasesEarly) {
    /** The transaction of this thread that keeps such leases; null if there is none. */
    public @Nullable DatabaseTransaction transaction() {
        return releasesEarly ? null : DatabaseTransaction.current();
    }
}
