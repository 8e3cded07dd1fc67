package io.whatnot.client.internal.lease.cached;

import io.whatnot.core.time.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the targets for which caching does not pay. A lease that is recalled after one use has saved nothing, and has made
 * another client wait for the recall. Guarded by the client lock.
 */
final class Contention {
    private static final int WASTED_MAX = 3;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The longest pause is 64 s. */
    private static final int DOUBLINGS_MAX = 6;

    private static final int KEYS_MAX = 10_000;

    /** @param leases how many leases in a row were wasted */
    private record Wasted(int leases, long lastNanos) {}

    private final Scheduler clock;
    /** The latest last. */
    private final Map<LocalQueue.Key, Wasted> wasted = new LinkedHashMap<>();

    Contention(Scheduler clock) {
        this.clock = clock;
    }

    /** Records that the client had to give up a lease. */
    void note(LocalQueue.Key key, boolean hasPaid) {
        Wasted before = wasted.remove(key);
        if (!hasPaid) {
            int leases = before == null ? 1 : Math.min(before.leases + 1, WASTED_MAX + DOUBLINGS_MAX);
            wasted.put(key, new Wasted(leases, clock.nanoTime()));
            if (wasted.size() > KEYS_MAX) {
                wasted.remove(wasted.keySet().iterator().next());
            }
        }
    }

    /** Whether requests for these targets should ask for ordinary leases now. */
    boolean isPaused(LocalQueue.Key key) {
        Wasted known = wasted.get(key);
        return known != null
                && known.leases >= WASTED_MAX
                && clock.nanoTime() - known.lastNanos < FIRST_PAUSE_NANOS << (known.leases - WASTED_MAX);
    }
}
