package io.whatnot.core.state.lock;

import io.whatnot.core.state.map.OrderedMap;
import java.util.List;

/**
 * Iterates over the deadlocks to break, starting at the oldest request. A request must fail if it closes a cycle with
 * earlier requests. So the youngest request of a deadlock fails, unless an earlier failure has already broken that
 * deadlock. The caller must remove the request from the queue before it asks for the next deadlock.
 *
 * <p>All searches together have one {@link SearchBudget}.
 */
public final class Deadlocks {
    private final Locks locks;
    private long last;
    private final SearchBudget budget;

    Deadlocks(Locks locks) {
        this.locks = locks;
        this.budget = new SearchBudget(locks);
    }

    /** The next deadlock as in {@link Locks#deadlock}, starting with the request to fail. Empty if there is none. */
    public List<Locks.Wait> next() {
        OrderedMap.Entry<Long, Boolean> next = locks.holdAndWait().higher(last);
        while (next != null && !budget.isExceeded()) {
            last = next.key();
            budget.take(1);
            List<Locks.Wait> cycle =
                    DeadlockSearch.amongEarlier(locks, last, budget).search();
            if (!cycle.isEmpty()) {
                return cycle;
            }
            next = locks.holdAndWait().higher(last);
        }
        return List.of();
    }
}
