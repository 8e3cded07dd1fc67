package io.whatnot.core.state.keys;

import io.whatnot.core.model.Key;
import io.whatnot.core.state.map.OrderedMap;

/**
 * A lease whose end deletes the keys that are attached to it.
 *
 * @param deadlineMillis when it ends, in cluster time
 */
public record KeyLease(long id, long ttlSeconds, long deadlineMillis, OrderedMap<Key, Boolean> keys) {
    KeyLease with(OrderedMap<Key, Boolean> changed) {
        return changed == keys ? this : new KeyLease(id, ttlSeconds, deadlineMillis, changed);
    }
}
