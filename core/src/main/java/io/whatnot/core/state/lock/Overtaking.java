package io.whatnot.core.state.lock;

import io.whatnot.core.model.Target;
import java.util.ArrayList;
import java.util.List;

/**
 * A quick proof that a request may overtake, for queues that are too long for {@link WaitSearch}.
 *
 * <p>Suppose a backup waits for a prefix, and thousands of requests are queued behind it. A job that holds a lock below
 * that prefix asks for a second one. The backup waits for the job, and so does every request behind the backup. So one
 * look at the backup is enough to let the job pass them all. The same holds for a worker whose lock such a job waits for.
 *
 * <p>Here a request counts as waiting behind every earlier one that it conflicts with, even if it may overtake that one.
 */
final class Overtaking {
    private final Locks locks;
    private final WaitingRequest asked;
    private int looksLeft = 32;
    private int targetsLeft = 4;

    /** The request's owner, and some of the owners that wait for it, directly or through each other. */
    private final List<Owner> owners = new ArrayList<>();

    /** Some of the targets that these owners hold in the request's namespace. */
    private final List<Target> someHeld = new ArrayList<>();

    private Overtaking(Locks locks, WaitingRequest asked) {
        this.locks = locks;
        this.asked = asked;
    }

    /** True only if all earlier requests that conflict with this one wait for its owner. */
    static boolean isProven(Locks locks, WaitingRequest asked) {
        if (SearchBudget.isEntrySpent(locks)) {
            return false;
        }
        Overtaking proof = new Overtaking(locks, asked);
        proof.findOwners();
        return asked.targets().stream()
                .flatMap(target -> locks.queues().against(asked.namespace(), target).stream())
                .allMatch(proof::waitsForOwner);
    }

    /** Takes the oldest request that waits for each held target. */
    private void findOwners() {
        owners.add(asked.owner());
        for (int i = 0; i < owners.size() && targetsLeft > 0; i++) {
            locks.holdings().visit(owners.get(i), (lease, namespace, held) -> {
                if (!held.isClaim() && namespace.equals(asked.namespace())) {
                    someHeld.add(held);
                }
                long oldest = held.isClaim() ? Queues.NONE : locks.queues().nextAgainst(namespace, held, 0);
                if (oldest != Queues.NONE
                        && !owners.contains(locks.byArrival(oldest).owner())) {
                    owners.add(locks.byArrival(oldest).owner());
                }
                return --targetsLeft > 0;
            });
        }
    }

    private boolean waitsForOwner(Queues.Queue queue) {
        Queues queues = locks.queues();
        long next = queues.next(queue, 0);
        if (next >= asked.arrival() || (!queue.isBelow() && isHeldByOwners(queue.target()))) {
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
        if (request.weight() > 1) { // looking up each of its targets would be too slow
            locks.countSteps(request.targets().size());
            return request.owner().equals(asked.owner())
                    || someHeld.stream().anyMatch(held -> conflicts(request, held));
        }
        long oldest = arrival;
        for (Target target : request.targets()) {
            if (request.owner().equals(asked.owner()) || isHeldByOwners(target)) {
                return true;
            }
            oldest = Math.min(oldest, locks.queues().nextAgainst(asked.namespace(), target, 0));
        }
        return oldest < arrival && waitsForOwner(oldest);
    }

    private static boolean conflicts(WaitingRequest request, Target held) {
        return request.targets().stream().anyMatch(held::conflictsWith);
    }

    private boolean isHeldByOwners(Target target) {
        locks.countSteps(owners.size() * (1 + target.path().depth()));
        return owners.stream().anyMatch(owner -> locks.holdings().oneAgainst(owner, asked.namespace(), target) != null);
    }
}
