package io.whatnot.core.state.lock;

import io.whatnot.core.model.Target;

/**
 * A quick proof that a request may overtake, for queues that are too long for {@link WaitSearch}.
 *
 * <p>Suppose a backup waits for a prefix, and thousands of requests are queued behind it. A job that holds a lock below
 * that prefix asks for a second one. The backup waits for the job, and so does every request behind the backup. So one
 * look at the backup is enough to let the job pass them all.
 *
 * <p>Here a request counts as waiting behind every earlier one that it conflicts with, even if it may overtake that one.
 */
final class Overtaking {
    private final Locks locks;
    private final WaitingRequest asked;
    private int looksLeft = 32;

    private Overtaking(Locks locks, WaitingRequest asked) {
        this.locks = locks;
        this.asked = asked;
    }

    /** True only if all earlier requests that conflict with this one wait for its owner. */
    static boolean isProven(Locks locks, WaitingRequest asked) {
        Overtaking proof = new Overtaking(locks, asked);
        return asked.targets().stream()
                .flatMap(target -> locks.queues().against(asked.namespace(), target).stream())
                .allMatch(proof::waitsForOwner);
    }

    private boolean waitsForOwner(Queues.Queue queue) {
        Queues queues = locks.queues();
        long next = queues.next(queue, 0);
        if (next >= asked.arrival() || (!queue.isBelow() && isHeldByOwner(queue.target()))) {
            return true;
        }
        long blocking = queues.blocking(queue);
        long provenFrom = blocking < asked.arrival() && waitsForOwner(blocking) ? blocking : asked.arrival();
        while (next < provenFrom && waitsForOwner(next)) {
            next = queues.next(queue, next);
        }
        return next >= provenFrom;
    }

    /** Follows the oldest request that each one is queued behind. */
    private boolean waitsForOwner(long arrival) {
        if (--looksLeft < 0) {
            return false;
        }
        WaitingRequest request = locks.byArrival(arrival);
        long oldest = arrival;
        for (Target target : request.targets()) {
            if (request.owner().equals(asked.owner()) || isHeldByOwner(target)) {
                return true;
            }
            oldest = Math.min(oldest, locks.queues().nextAgainst(asked.namespace(), target, 0));
        }
        return oldest < arrival && waitsForOwner(oldest);
    }

    private boolean isHeldByOwner(Target target) {
        return locks.holdings().oneAgainst(asked.owner(), asked.namespace(), target) != null;
    }
}
