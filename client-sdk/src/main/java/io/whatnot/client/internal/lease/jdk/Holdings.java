package io.whatnot.client.internal.lease.jdk;

import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Mode;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * What one client holds through {@link LeaseLock}s and {@link PoolSemaphore}s. Those objects keep no such state, so all
 * objects for one path are the same lock or semaphore. An entry exists only while something is held.
 */
public final class Holdings {
    /** Each thread changes only its own entries. */
    final ConcurrentMap<Holder, Hold> locks = new ConcurrentHashMap<>();

    final ConcurrentMap<Place, Permits> permits = new ConcurrentHashMap<>();

    record Place(String namespace, AbsolutePath path) {}

    record Holder(Thread thread, Place place, Mode mode) {}

    /** @param count how many unlocks the thread still owes */
    record Hold(HeldLease lease, long count) {}
}
