package io.whatnot.core.state;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * What may be done while a cluster recovers that has lost its memory: nothing is granted and nothing changed, but to those who
 * reclaim what they hold, and by them under it.
 */
final class RecoveryRules {
    private RecoveryRules() {}

    /** It is over, whatever becomes of those who wait. */
    static void giveUp(State state) {
        state.recoveringUntilMillis = 0;
        state.reclaimed = OrderedMap.empty();
    }

    /**
     * Until when a session may live that is kept alive now. One that has never said what it holds does not outlive the
     * recovery, for nobody knows whether it still holds what is remembered of it.
     */
    static long deadlineMillis(State state, Session session) {
        long deadline = state.timeMillis + session.ttlMillis();
        return hasSpoken(state, session.id()) ? deadline : Math.min(deadline, state.recoveringUntilMillis);
    }

    /** Whether what a session may do is known: it is of this epoch, or has said all that it holds; or nothing was forgotten. */
    private static boolean hasSpoken(State state, long session) {
        return !state.isRecovering()
                || !state.isOfEarlierEpoch(session)
                || state.reclaimed.get(new LeaseId(session, 0)) != null;
    }

    /** Refuses a change while recovering, unless it is made under a lease that was reclaimed. */
    static @Nullable Refused refuseChange(
            State state, Request request, String namespace, long leaseSequence, Target target) {
        if (!state.isRecovering()) {
            return null;
        }
        if (leaseSequence != 0) {
            LeaseId id = new LeaseId(request.session(), leaseSequence);
            // One that is not held is refused for that.
            return state.locks.lease(id) == null || isReclaimed(state, id) ? null : state.recoveringRefusal();
        }
        boolean under = state.locks.leasesOf(Owner.of(request)).stream()
                .anyMatch(lease -> isReclaimed(state, lease.id()) && lease.covers(namespace, target.shared()));
        return under ? null : state.recoveringRefusal();
    }

    /** A session that has not said what it holds can only be kept alive, or end things: what else it means nobody knows. */
    static boolean mayGoOn(State state, Request request) {
        Command command = request.command();
        return hasSpoken(state, request.session())
                || command instanceof SessionCommand.Close
                || command instanceof LeaseCommand.Release
                || command instanceof LeaseCommand.Cancel
                || command instanceof AdminCommand;
    }

    /** Whether a lease may be used: while recovering only one that its client has said it holds. */
    static boolean isUsable(State state, LeaseId lease) {
        return !state.isRecovering() || isReclaimed(state, lease);
    }

    /** Whether it is not known that a lease is held, nor that it has ended. */
    static boolean isUncertain(State state, LeaseId lease) {
        return state.isRecovering() && state.reclaimed.get(lease) == null;
    }

    static boolean isReclaimed(State state, LeaseId lease) {
        return Boolean.TRUE.equals(state.reclaimed.get(lease));
    }

    /** A lease ends. It does not come back, unless it runs out by what is remembered, for renewals may be forgotten. */
    static void ended(State state, LeaseId lease, Cause cause) {
        if (state.isRecovering() && (cause != Cause.EXPIRED || isReclaimed(state, lease))) {
            state.noteReclaimed(lease, false);
        }
    }

    /** A session ends, and does not come back. */
    static void sessionEnded(State state, long session) {
        if (state.isRecovering()) {
            state.noteReclaimed(new LeaseId(session, 0), false);
        }
    }
}
