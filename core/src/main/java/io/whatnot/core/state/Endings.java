package io.whatnot.core.state;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.state.lock.Grants;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.state.session.Session.Ephemeral;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * What crosses the concerns of the state: the end of a session, and of a namespace, with all that is theirs. Each is spelled out
 * here, in the order in which watchers see it.
 */
final class Endings {
    private Endings() {}

    /** A session has run out. */
    static void expireSession(Step step, long id) {
        endSession(step, step.state.sessions.require(id), Cause.SESSION_ENDED);
    }

    /**
     * Ends a session and all that it owns, in one revision: its leases, its waiting requests, its ephemeral elements,
     * deepest first, itself; then grants to those in line what became free.
     */
    static void endSession(Step step, Session session, Cause cause) {
        State state = step.state;
        step.revision();
        List<Grants.Freed> freed = new ArrayList<>();
        // First what waits: as long as its owner does, each end of a lease looks at all that the owner holds.
        for (WaitingRequest waiting : state.locks.waitingOf(session.id())) {
            freed.addAll(Leases.withdraw(state, waiting));
        }
        for (Lease lease : state.locks.leasesOf(session.id())) {
            freed.addAll(Leases.endLease(step, lease, cause));
        }
        List<Ephemeral> ephemerals = new ArrayList<>();
        session.ephemerals().forEach(ephemeral -> ephemerals.add(ephemeral.key()));
        for (Ephemeral ephemeral : ephemerals) {
            Registrations.end(step, ephemeral.namespace(), ephemeral.path(), cause);
        }
        Session last = state.sessions.require(session.id());
        state.removeDeadline(SessionRules.deadlineOf(last));
        state.sessions.remove(last);
        RecoveryRules.sessionEnded(state, session.id());
        step.push(
                new LeaseId(session.id(), 0),
                new Refused(ErrorCode.SESSION_EXPIRED, "session " + session.id() + " ended", new Detail.Ended(cause)));
        Leases.grantAfter(step, freed);
    }

    /** The leases and claims in a namespace, by id. */
    static List<Lease> leasesIn(State state, String namespace) {
        return state.locks.trace().heldIn(namespace, AbsolutePath.ROOT, Scope.PREFIX, Integer.MAX_VALUE).stream()
                .map(obstacle -> Objects.requireNonNull(obstacle.lease()))
                .sorted(Comparator.comparing(Lease::id))
                .toList();
    }

    /**
     * Drops a namespace in one revision: its policies, the leases and claims in it, the requests that wait in it, its elements,
     * its pools, itself; then grants to those in line elsewhere.
     */
    static Result dropNamespace(Step step, Request request, String namespace, Cause cause) {
        State state = step.state;
        step.revision();
        Actor actor = Views.actor(state, request.session());
        Pruning.forgetAll(state, namespace);
        List<Grants.Freed> freed = new ArrayList<>();
        for (Lease lease : leasesIn(state, namespace)) {
            freed.addAll(Leases.endLease(step, lease, cause));
            Leases.tellLost(step, lease, cause); // nobody released it by name
        }
        Refused gone = Namespaces.noSuch(namespace);
        for (LockTrace.Obstacle waiting :
                state.locks.trace().waitingIn(namespace, AbsolutePath.ROOT, Scope.PREFIX, Integer.MAX_VALUE)) {
            freed.addAll(Leases.fail(step, Objects.requireNonNull(waiting.request()), gone));
        }
        Registrations.deleteAll(step, namespace, AbsolutePath.ROOT, cause, actor);
        PoolRules.forgetAll(state, namespace);
        state.elements.dropNamespace(namespace);
        state.locks.cutDeadlocksIn(namespace, true); // as in any that is made anew under its name
        step.dropped(namespace);
        Leases.grantAfter(step, freed); // in other namespaces, whose owners waited in this
        return new Result.Done(new Revision(step.revision()));
    }
}
