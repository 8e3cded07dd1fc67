package io.whatnot.core.state.rules;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.QueueEvent;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import java.util.List;

/** Emits {@link QueueEvent}s. The cost of an event does not depend on the length of the queue. */
public final class QueueEvents {
    /** The most holders that an event names. */
    private static final int HOLDERS_MAX = 3;

    private QueueEvents() {}

    /** Emits the end of a wait. The request's session must still exist. */
    public static void waitEnded(Step step, WaitingRequest request, WaitOutcome outcome) {
        State state = step.state;
        boolean isFree = outcome == WaitOutcome.GRANTED && !request.isClaim();
        step.queueEvent(new QueueEvent.WaitEnded(
                request,
                Views.actor(state, request.id().session()),
                outcome,
                isFree ? List.of() : holders(state, request, HOLDERS_MAX),
                state.revision));
    }

    /** The outcome of a wait that ends with this refusal. */
    static WaitOutcome outcomeOf(Refused why) {
        return switch (why.code()) {
            case LOCK_TIMEOUT -> WaitOutcome.TIMED_OUT;
            case DEADLOCK -> WaitOutcome.DEADLOCK;
            case LEASE_LOST -> WaitOutcome.REVOKED;
            case PERMISSION_DENIED -> WaitOutcome.DENIED;
            default -> WaitOutcome.REMOVED;
        };
    }

    /** Emits the end of a lease if a request waits for it. Call before the lease is removed. */
    static void leaseEnds(Step step, Lease lease, Actor actor, Cause cause) {
        if (step.state.locks.waitingCount() > 0) {
            WaitingRequest oldest = step.state.locks.contention().oldestWaitingFor(lease);
            if (oldest != null) {
                step.queueEvent(new QueueEvent.LeaseEnded(lease, actor, cause, oldest.sinceMillis()));
            }
        }
    }

    /** Up to {@code max} leases that block a request, or other claims in its pool. */
    public static List<Blocker> holders(State state, WaitingRequest request, int max) {
        return state.locks.contention().holders(request, max).stream()
                .map(holder -> Views.blocker(state, holder))
                .toList();
    }
}
