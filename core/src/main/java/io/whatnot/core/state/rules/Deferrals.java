package io.whatnot.core.state.rules;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.WaitingRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a lease that its application has closed from causing a refusal.
 *
 * <p>The holder of an {@linkplain ReleaseMode#ASYNC ASYNC} lease does not wait for its release. So client A can close a lease and
 * notify client B, and B's request can reach the log before A's release. If only such leases block a request, the state machine
 * recalls them and <i>defers</i> the request. A deferral is not stored as an answer. The leader repeats the request when a holder has
 * released its lease or adopted it.
 *
 * <p>One blocker that was certainly open during the request justifies a refusal. So it is enough to look at the first few blockers,
 * and these leases need no index. A lease that was granted after the first attempt is such a blocker. Without that rule, a holder that
 * locks and unlocks in a loop could defer a request forever.
 */
public final class Deferrals {
    /** How long a holder has to answer a recall, and how long a request is deferred at most. */
    public static final long MILLIS_MAX = 1_000;

    /** A wait is extended by at least this time, which is enough for a holder nearby. */
    private static final long EXTENSION_MILLIS_MIN = 2;

    private Deferrals() {}

    /** Whether the request has had no effect, and the leader must repeat it. */
    public static boolean isDeferral(Result result) {
        return result instanceof Refused refused
                && refused.code() == ErrorCode.UNAVAILABLE
                && refused.detail() instanceof Detail.Blocked;
    }

    /** Returns the result of a command, or a deferral in place of a refusal that may be due to closed leases. */
    public static Result orDeferral(Step step, Request request, Result result) {
        return result instanceof Refused refused && refused.detail() instanceof Detail.Blocked blocked
                ? orDeferral(step, request, refused, blocked.blockers())
                : result;
    }

    /** The same for a refusal that does not name its blockers. */
    public static Refused orDeferral(Step step, Request request, Refused refused, List<Blocker> blockers) {
        long firstMillis = request.deferredMillis() == 0 ? step.now() : request.deferredMillis();
        return recallIfInDoubt(step, blockers, firstMillis).isEmpty()
                ? refused
                : new Refused(
                        ErrorCode.UNAVAILABLE,
                        "the request waits until the holder of a lease confirms that it still needs it; try again",
                        new Detail.Blocked(0, blockers));
    }

    /**
     * Extends a short wait that would time out although its blockers may be closed. The request keeps its place in the queue. Each
     * extension doubles the time since the recall, so a silent holder causes few of them.
     *
     * @return the new deadline; 0 if the wait must time out now
     */
    static long extendedDeadline(Step step, WaitingRequest waiting, List<Blocker> blockers) {
        List<Lease> recalled = recallIfInDoubt(step, blockers, waiting.sinceMillis());
        if (recalled.isEmpty()) {
            return 0;
        }
        long millis =
                Math.max(EXTENSION_MILLIS_MIN, step.now() - recalled.getFirst().recalledMillis());
        return Math.min(step.now() + millis, waiting.sinceMillis() + MILLIS_MAX);
    }

    /** Recalls the blockers that may be closed, and returns them. Returns none if any blocker justifies a refusal. */
    private static List<Lease> recallIfInDoubt(Step step, List<Blocker> blockers, long firstMillis) {
        if (step.now() - firstMillis >= MILLIS_MAX) {
            return List.of();
        }
        List<Lease> inDoubt = new ArrayList<>(0);
        for (Blocker blocker : blockers) {
            Lease lease = step.state.locks.lease(blocker.id());
            if (lease != null && mayBeClosed(step.state, lease, firstMillis)) {
                inDoubt.add(lease);
            } else if (blocker.caching() == Caching.NONE) { // a cached lease may be idle
                return List.of();
            }
        }
        inDoubt.replaceAll(lease -> recall(step, lease));
        return List.copyOf(inDoubt);
    }

    private static boolean mayBeClosed(State state, Lease lease, long firstMillis) {
        boolean isUnconfirmed = switch (lease.release()) {
            case SYNC -> false;
            case ASYNC -> true;
            case RECALLED -> state.timeMillis - lease.recalledMillis() < MILLIS_MAX;
        };
        // The push of a recall would confirm the grant of a lease that was not reclaimed.
        return isUnconfirmed && lease.sinceMillis() <= firstMillis && RecoveryRules.isUsable(state, lease.id());
    }

    private static Lease recall(Step step, Lease lease) {
        if (lease.release() == ReleaseMode.RECALLED) {
            return lease;
        }
        Lease recalled = lease.releasing(ReleaseMode.RECALLED, step.now());
        step.state.locks.grant(recalled);
        step.push(lease.id(), recalled.granted());
        return recalled;
    }
}
