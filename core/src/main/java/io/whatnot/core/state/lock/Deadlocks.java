package io.whatnot.core.state.lock;

import io.whatnot.core.state.map.OrderedMap;
import java.util.List;

/**
 * Iterates over the deadlocks to break, starting at the oldest request. A request must fail if it closes a cycle with
 * earlier requests. So the youngest request of a deadlock fails, unless an earlier failure has already broken that
 * deadlock. The caller must remove the request from the queue before it asks for the next deadlock.
 *
 * <p>All searches together visit at most {@link WaitSearch#STEPS_MAX} edges. A deadlock that is not found lasts until a
 * request times out.
 */
public final class Deadlocks {
    private final Locks locks;
    private long last;
    private int steps;

    Deadlocks(Locks locks) {
        this.locks = locks;
    }

    /** The next deadlock as in {@link Locks#deadlock}, starting with the request to fail. Empty if there is none. */
    public List<Locks.Wait> next() {
        OrderedMap.Entry<Long, Boolean> next = locks.holdAndWait().higher(last);
        while (next != null && steps <= WaitSearch.STEPS_MAX) {
            last = next.key();
            DeadlockSearch search = DeadlockSearch.amongEarlier(locks, last, steps + 1);
            List<Locks.Wait> cycle = search.search();
            steps = search.steps();
            if (!cycle.isEmpty()) {
                return cycle;
            }
            next = locks.holdAndWait().higher(last);
        }
        return List.of();
    }
}
