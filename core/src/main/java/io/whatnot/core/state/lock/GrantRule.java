package io.whatnot.core.state.lock;

import io.whatnot.core.model.Target;

/**
 * A request is granted when its targets conflict with no held lock and no earlier waiting request
 * of another owner. An earlier request is ignored if it waits, directly or indirectly, for the requesting owner. So
 * fairness never queues an owner behind requests that wait for it, and every wait cycle consists of held locks.
 *
 * <p>"Waits for" is defined in order of arrival. A request waits for the owners of conflicting held locks. It also
 * waits for conflicting earlier requests, except those already found to wait for its own owner.
 *
 * <p>Checking a request costs O(depth). The wait-for search ({@link WaitSearch}) runs only if the request conflicts
 * with waiting requests and another request waits for its owner. If it gives up, {@link Overtaking} may still decide.
 */
public final class GrantRule {
    /** How many targets of an owner are checked for waiting requests, in the hope of saving a search. */
    private static final int LOOKS_MAX = 32;

    private final Locks locks;

    GrantRule(Locks locks) {
        this.locks = locks;
    }

    /** Whether the request can't be granted now. */
    public boolean mustWait(WaitingRequest request) {
        return mustWait(request, new SearchBudget(locks));
    }

    boolean mustWait(WaitingRequest request, SearchBudget budget) {
        if (request.isClaim()) {
            return locks.pools().mustWait(request.namespace(), request.targets().get(0), request.arrival());
        }
        if (locks.isHeldAgainst(request.namespace(), request.targets(), request.owner())) {
            return true;
        }
        if (locks.waitingCount() == 0) {
            return false;
        }
        WaitSearch search = new WaitSearch(locks, request, budget);
        for (Target target : request.targets()) {
            if (!locks.queues()
                    .visit(
                            request.namespace(),
                            target,
                            request.arrival(),
                            arrival -> !isBehind(request, arrival, search))) {
                return !(locks.isBounded()
                        && budget.isExceeded()
                        && isPerhapsWaitedFor(request)
                        && Overtaking.isProven(locks, request));
            }
        }
        return false;
    }

    /** Whether an earlier conflicting request blocks this request. It does not if it waits for this request's owner. */
    boolean isBehind(WaitingRequest request, long arrival, WaitSearch search) {
        WaitingRequest earlier = locks.byArrival(arrival);
        return !earlier.owner().equals(request.owner()) && !search.waits(earlier);
    }

    /** Other requests can wait for an owner only if one of them wants its leases, or it has another waiting request. */
    boolean isPerhapsWaitedFor(WaitingRequest request) {
        WaitingRequest own = locks.waitingOf(request.owner());
        return (own != null && own.arrival() != request.arrival()) || isPerhapsWaitedFor(request.owner());
    }

    /** False only if no request of another owner waits for a lease of this one. Every wait for it would end with such a request. */
    boolean isPerhapsWaitedFor(Owner owner) {
        return isWaitedFor(owner, LOOKS_MAX);
    }

    /** Whether another request may wait for a lease of this request's owner, or is queued behind this request. */
    public boolean isWaitedFor(WaitingRequest request) {
        return !locks.holdAndWait().isEmpty() // the answer matters only for requests that can overtake
                && (isWaitedFor(request.owner())
                        || request.locks().stream()
                                .anyMatch(target ->
                                        locks.queues().nextAgainst(request.namespace(), target, request.arrival())
                                                != Queues.NONE));
    }

    /** Whether a request may be waiting for one of the owner's leases. Below level 15, {@code heldUpInLine} is at stake. */
    boolean isWaitedFor(Owner owner) {
        return isWaitedFor(
                owner, locks.isBounded() ? LOOKS_MAX : locks.heldUpInLine().size());
    }

    /** Checks at most so many targets, and then assumes true. */
    private boolean isWaitedFor(Owner owner, int looksMax) {
        int[] looks = new int[1];
        return owner.hasLabel()
                && !locks.holdings()
                        .visit(
                                owner,
                                (id, namespace, held) ->
                                        ++looks[0] <= looksMax && !isWaitedFor(owner, namespace, held));
    }

    private boolean isWaitedFor(Owner owner, String namespace, Target held) {
        if (held.isClaim()) {
            Pools.Pool pool = locks.pools().of(namespace, held);
            return pool.isOfOne() && !pool.queue().isEmpty();
        }
        return !locks.queues()
                .visit(
                        namespace,
                        held,
                        Queues.NONE,
                        arrival -> locks.byArrival(arrival).owner().equals(owner));
    }
}
