package io.whatnot.core.state.rules;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Deadlocks;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.WaitingRequest;
import java.util.List;
import java.util.stream.Collectors;

/** Breaks cycles of waits, and describes deadlocks to clients. */
public final class WaitCycles {

    private WaitCycles() {}

    /**
     * Breaks all existing deadlocks by failing the youngest request of each. A new request that would cause a deadlock
     * is refused, so existing ones have other causes. For example, a lease was reclaimed for a waiting owner, the
     * feature level had no deadlock detection, or deadlock breaking was switched off.
     *
     * <p>The requests that fail are those that would be refused if all requests arrived again in the same order. Below
     * the level {@code NAMESPACE_SETTINGS}, the search starts at the youngest request and may fail more requests.
     */
    public static void cutDeadlocks(Step step) {
        State state = step.state;
        if (state.level() < FeatureLevel.DEADLOCK_BREAK) {
            return;
        }
        if (state.level() >= FeatureLevel.NAMESPACE_SETTINGS) {
            Deadlocks deadlocks = state.locks.deadlocks();
            for (List<Locks.Wait> next = deadlocks.next(); !next.isEmpty(); next = deadlocks.next()) {
                cut(step, next, next.size());
            }
            return;
        }
        for (List<Locks.Wait> deadlock = state.locks.youngestDeadlock();
                !deadlock.isEmpty();
                deadlock = state.locks.youngestDeadlock()) {
            cut(step, deadlock, deadlock.size());
        }
    }

    /** Fails and grants the requests that the leader has found, as far as that is still right. */
    public static Result resolve(Step step, ClusterCommand.ResolveWaits found) {
        State state = step.state;
        for (ClusterCommand.ResolveWaits.Cycle cycle : found.deadlocks()) {
            List<Locks.Wait> deadlock = state.locks.waitsOf(cycle);
            if (!deadlock.isEmpty()) {
                cut(step, deadlock, cycle.size());
            }
        }
        if (!state.isRecovering()) {
            state.locks.forEachOvertaker(found, request -> Leases.grantWaiting(step, request));
        }
        return new Result.Done(new Revision(state.revision));
    }

    private static void cut(Step step, List<Locks.Wait> deadlock, int size) {
        State state = step.state;
        WaitingRequest youngest = deadlock.get(0).request();
        Leases.grantAfter(step, Leases.fail(step, youngest, refusal(state, youngest, deadlock, size)));
    }

    public static Refused refuseDeadlock(State state, WaitingRequest request, List<Locks.Wait> deadlock) {
        return refusal(state, request, deadlock, deadlock.size());
    }

    private static Refused refusal(State state, WaitingRequest request, List<Locks.Wait> deadlock, int size) {
        List<Detail.Wait> shown = deadlock.stream()
                .limit(Views.BLOCKERS_SHOWN)
                .map(wait -> Views.wait(state, wait))
                .toList();
        return new Refused(
                ErrorCode.DEADLOCK,
                "waiting for " + request.targets() + " would cause a deadlock of " + size + " owners: "
                        + inWords(shown),
                new Detail.Deadlock(size, shown));
    }

    public static String inWords(List<Detail.Wait> waits) {
        return waits.stream()
                .map(wait -> wait.request().holder() + " wants "
                        + wait.request().target() + " and waits for "
                        + wait.held().holder() + ", who holds " + wait.held().target())
                .collect(Collectors.joining("; "));
    }
}
