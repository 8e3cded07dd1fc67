package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.state.map.OrderedMap;

/**
 * A lease whose end deletes the keys that are attached to it.
 *
 * @param deadlineMillis when it ends, in cluster time
 */
public record KeyLease(long id, long ttlSeconds, long deadlineMillis, OrderedMap<Key, Boolean> keys) {
    /** The longest that a recovery waits for a key lease. Kubernetes has leases of over an hour, which guard nothing. */
    static final long RECOVERY_MILLIS_MAX = 60_000;

    /** How long a recovery must wait for a key lease with this ttl. */
    public static long recoveryMillis(long ttlSeconds) {
        return Math.min(ttlSeconds * 1_000, RECOVERY_MILLIS_MAX);
    }

    KeyLease with(OrderedMap<Key, Boolean> changed) {
        return changed == keys ? this : new KeyLease(id, ttlSeconds, deadlineMillis, changed);
    }
}
