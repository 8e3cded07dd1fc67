package io.whatnot.node.port.http;

import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Locks;
import org.jspecify.annotations.Nullable;

/** Finds the ages of the oldest lease and the oldest waiting request. All times are in cluster time. */
final class LockAges {
    /** Leases have no index by age. But the oldest stays the oldest until it ends, so only its end needs a search. */
    private volatile @Nullable Lease oldest;

    /** For how long the oldest lease has been held; 0 if there is none. */
    long oldestLeaseMillis(Locks locks, long nowMillis) {
        Lease found = oldest;
        Lease held = found == null ? null : locks.lease(found.id());
        if (found == null || held == null || held.sinceMillis() != found.sinceMillis()) {
            found = search(locks);
            oldest = found;
        }
        return found == null ? 0 : Math.max(0, nowMillis - found.sinceMillis());
    }

    private static @Nullable Lease search(Locks locks) {
        Lease found = null;
        for (var each : locks.leases()) {
            if (found == null || each.value().sinceMillis() < found.sinceMillis()) {
                found = each.value();
            }
        }
        return found;
    }

    /** For how long the oldest waiting request has waited; 0 if there is none. */
    static long oldestWaitMillis(Locks locks, long nowMillis) {
        var inOrderOfArrival = locks.waiting().iterator();
        return inOrderOfArrival.hasNext()
                ? Math.max(0, nowMillis - inOrderOfArrival.next().value().sinceMillis())
                : 0;
    }
}
