package io.whatnot.core.state.rules;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * The rules while a cluster recovers from lost state: it grants only reclaimed leases, and allows changes only under
 * them.
 */
public final class RecoveryRules {
    private RecoveryRules() {}

    /** Ends recovery without granting waiting requests. */
    public static void giveUp(State state) {
        state.recoveringUntilMillis = 0;
        state.reclaimed = OrderedMap.empty();
    }

    /** Lets a recovery end with the next millisecond. Sessions that have not spoken then need new deadlines. */
    static void shorten(State state) {
        if (!state.isRecovering()) {
            return;
        }
        state.removeDeadline(Deadline.ofRecovery(state.recoveringUntilMillis));
        state.recoveringUntilMillis = state.timeMillis + 1;
        state.addDeadline(Deadline.ofRecovery(state.recoveringUntilMillis));
    }

    /**
     * The new deadline of a session that is kept alive now. A session that has not reported its leases does not outlive
     * the recovery, because it may no longer hold the leases recorded for it.
     */
    static long deadlineMillis(State state, Session session) {
        long deadline = state.timeMillis + session.ttlMillis();
        return hasSpoken(state, session.id()) ? deadline : Math.min(deadline, state.recoveringUntilMillis);
    }

    /** Whether a session's leases are known: no recovery runs, or it began in this epoch, or has reported them all. */
    public static boolean hasSpoken(State state, long session) {
        return !state.isRecovering()
                || !state.isOfEarlierEpoch(session)
                || state.reclaimed.get(new LeaseId(session, 0)) != null;
    }

    /** Refuses a change while recovering, unless it is made under a lease that was reclaimed. */
    public static @Nullable Refused refuseChange(
            State state, Request request, String namespace, long leaseSequence, Target target) {
        if (!state.isRecovering()) {
            return null;
        }
        if (leaseSequence != 0) {
            LeaseId id = new LeaseId(request.session(), leaseSequence);
            // LockGuard refuses a lease that is not held.
            return state.locks.lease(id) == null || isReclaimed(state, id) ? null : state.recoveringRefusal();
        }
        boolean under =
                state.locks.isCovered(namespace, target.shared(), Owner.of(request), id -> isReclaimed(state, id));
        return under ? null : state.recoveringRefusal();
    }

    /** Until a session has reported its leases, it may only stay alive, close, release, cancel or administer. */
    public static boolean mayGoOn(State state, Request request) {
        Command command = request.command();
        return hasSpoken(state, request.session())
                || command instanceof SessionCommand.Close
                || command instanceof LeaseCommand.Release
                || command instanceof LeaseCommand.Cancel
                || command instanceof AdminCommand;
    }

    /** Whether a lease may be used. During recovery, only reclaimed leases may. */
    public static boolean isUsable(State state, LeaseId lease) {
        return !state.isRecovering() || isReclaimed(state, lease);
    }

    /** Whether the cluster does not know if the lease is held or has ended. */
    public static boolean isUncertain(State state, LeaseId lease) {
        return state.isRecovering() && state.reclaimed.get(lease) == null;
    }

    public static boolean isReclaimed(State state, LeaseId lease) {
        return Boolean.TRUE.equals(state.reclaimed.get(lease));
    }

    /**
     * Records that a lease has ended and can't be reclaimed. An unreclaimed lease that expires can still be reclaimed,
     * because its renewals may have been lost.
     */
    static void ended(State state, LeaseId lease, Cause cause) {
        if (state.isRecovering() && (cause != Cause.EXPIRED || isReclaimed(state, lease))) {
            state.noteReclaimed(lease, false);
        }
    }

    /** Records that a session has ended and can't be reclaimed. */
    public static void sessionEnded(State state, long session) {
        if (state.isRecovering()) {
            state.noteReclaimed(new LeaseId(session, 0), false);
        }
    }
}
