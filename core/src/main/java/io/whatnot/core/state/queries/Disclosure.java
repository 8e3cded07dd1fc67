package io.whatnot.core.state.queries;

import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Transaction.Compare;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.Viewer;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.rules.WaitCycles;
import java.util.List;
import java.util.Objects;

/**
 * Removes what a user may not read from the results of the user's commands, on their way out of the node. This is no
 * part of applying an entry, so it works at every feature level, and the audit log and the queue log have the whole
 * result. It never turns a change into a refusal, or a refusal into a change.
 */
public final class Disclosure {
    private Disclosure() {}

    /** The answer to a request, as the user of its session may see it. */
    public static Result answer(State state, Request request, Result result) {
        if (!state.access.isOn()) {
            return result;
        }
        Command command = request.command();
        if (command instanceof Transaction transaction && dependsOnlyOnNamespace(result)) {
            Viewer viewer = Viewer.ofSession(state, request.session());
            return viewer.knows(transaction.namespace()) ? result : foreignNamespace(viewer, transaction);
        }
        if (!(result instanceof Refused refused)) {
            return result;
        }
        Viewer viewer = Viewer.ofSession(state, request.session());
        if (refused.code() == ErrorCode.PERMISSION_DENIED && command instanceof AdminCommand.Revoke revoke) {
            return new Refused(
                    ErrorCode.PERMISSION_DENIED,
                    "user " + viewer.user() + " may not revoke " + revoke.lease() + ": no lease or request has this id,"
                            + " or the user lacks the admin right at one of its paths; ask an administrator of the"
                            + " cluster");
        }
        if (refused.code() == ErrorCode.PERMISSION_DENIED && command instanceof PoolCommand pool) {
            // The stored text tells whether a prefix pool exists.
            return Objects.requireNonNullElse(AccessRules.refusePoolUnseen(state, viewer.user(), pool), refused);
        }
        return withoutHiddenWaits(state, viewer, refused);
    }

    /** The outcome of a waiting request, as the user of its session may see it. */
    public static Applied.Push push(State state, Applied.Push push) {
        return state.access.isOn() && push.result() instanceof Refused refused
                ? new Applied.Push(
                        push.id(),
                        withoutHiddenWaits(
                                state, Viewer.ofSession(state, push.id().session()), refused))
                : push;
    }

    /**
     * The request that a leader appends in place of this one. Below feature level 12, the state machine tells everybody
     * whether a lease is held, so a comparison with a hidden lease gets an id that no lease has.
     */
    public static Request forLog(State state, Request request) {
        if (!state.access.isOn()
                || state.level() >= FeatureLevel.TWELFTH
                || !(request.command() instanceof Transaction asked)) {
            return request;
        }
        Viewer viewer = Viewer.ofSession(state, request.session());
        List<Compare> compares = asked.compares().stream()
                .map(compare -> compare instanceof Compare.Held held && isHidden(state, viewer, held.lease())
                        ? new Compare.Held(new LeaseId(held.lease().session(), Long.MAX_VALUE))
                        : compare)
                .toList();
        return new Request(
                request.session(),
                request.sequence(),
                request.mark(),
                request.ended(),
                request.owner(),
                new Transaction(asked.namespace(), compares, asked.then(), asked.otherwise()));
    }

    /** An unknown id stays: a follower may have told its client of a grant that the leader has not applied yet. */
    private static boolean isHidden(State state, Viewer viewer, LeaseId id) {
        return (state.locks.lease(id) != null || state.locks.waiting(id) != null) && !viewer.sees(state, id);
    }

    /** The results that a user without any right in a namespace can get. They differ by whether it exists. */
    private static boolean dependsOnlyOnNamespace(Result result) {
        if (result instanceof Refused refused) {
            return refused.code() == ErrorCode.PERMISSION_DENIED
                    || refused.code() == ErrorCode.NO_SUCH_NAMESPACE
                    || refused.code() == ErrorCode.RESOURCE_EXHAUSTED;
        }
        return result instanceof Result.Transacted transacted
                && transacted.results().isEmpty();
    }

    private static Refused foreignNamespace(Viewer viewer, Transaction transaction) {
        return new Refused(
                ErrorCode.PERMISSION_DENIED,
                "user " + viewer.user() + " may not run a transaction in namespace " + transaction.namespace()
                        + ": no role of this user allows anything there; ask an administrator of the cluster");
    }

    /** Ends the report of a deadlock before its first hidden wait. The first wait is the user's own, and stays. */
    private static Refused withoutHiddenWaits(State state, Viewer viewer, Refused refused) {
        if (!(refused.detail() instanceof Detail.Deadlock deadlock)) {
            return refused;
        }
        List<Detail.Wait> cycle = deadlock.cycle();
        int shown = 1;
        while (shown < cycle.size()
                && sees(state, viewer, cycle.get(shown).request())
                && sees(state, viewer, cycle.get(shown).held())) {
            shown++;
        }
        if (shown >= cycle.size()) {
            return refused;
        }
        List<Detail.Wait> visible = cycle.subList(0, shown);
        return new Refused(
                refused.code(),
                "waiting for [" + cycle.get(0).request().target() + "] would cause a deadlock of " + deadlock.length()
                        + " owners: " + WaitCycles.inWords(visible)
                        + "; the rest of the circle leads through locks that"
                        + " user " + viewer.user() + " may not read",
                new Detail.Deadlock(deadlock.length(), visible));
    }

    /** A blocker does not name its namespace. If it has ended since, the namespace is unknown, and it stays hidden. */
    private static boolean sees(State state, Viewer viewer, Blocker blocker) {
        if (viewer.isAdministrator() || blocker.holder().user().equals(viewer.user())) {
            return true;
        }
        String namespace = Views.namespaceOf(state, blocker.id());
        return namespace != null && viewer.sees(namespace, blocker.target());
    }
}
