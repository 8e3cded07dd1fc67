package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Freed;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.LockTrace;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.PoolRules;
import io.whatnot.core.state.rules.Pruning;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Registrations;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.state.session.Session.Ephemeral;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ends sessions and drops namespaces, with everything that belongs to them. Both affect several parts of the state. The
 * steps are in the order in which watchers see them.
 */
final class Endings {
    /** Further ephemeral elements of a session end in the next entries. No session has more below feature level 15. */
    private static final int EPHEMERALS_AT_ONCE = 10_000;

    private static final int ENDS_AT_ONCE = 10_000;

    private Endings() {}

    /** Ends a session that has expired. */
    static void expireSession(Step step, long id) {
        endSession(step, step.state.sessions.require(id), Cause.SESSION_ENDED);
    }

    /**
     * Ends a session in one revision, with its leases, waiting requests and ephemeral elements (deepest first). Then
     * grants the freed targets to waiting requests.
     */
    static void endSession(Step step, Session session, Cause cause) {
        State state = step.state;
        step.revision();
        List<Freed> freed = new ArrayList<>();
        // Withdraw requests first: while an owner waits, ending each of its leases scans all that it holds.
        for (WaitingRequest waiting : state.locks.waitingOf(session.id())) {
            freed.addAll(Leases.withdraw(step, waiting, WaitOutcome.SESSION_ENDED));
        }
        for (Lease lease : state.locks.leasesOf(session.id())) {
            freed.addAll(Leases.endLease(step, lease, cause));
        }
        List<Ephemeral> ephemerals = new ArrayList<>();
        for (OrderedMap.Entry<Ephemeral, Boolean> ephemeral : session.ephemerals()) {
            if (ephemerals.size() == EPHEMERALS_AT_ONCE) {
                break;
            }
            ephemerals.add(ephemeral.key());
        }
        int eventsMax = step.events() + EPHEMERALS_AT_ONCE;
        for (Ephemeral ephemeral : ephemerals) {
            if (step.events() >= eventsMax && state.level() >= FeatureLevel.SIXTEENTH) {
                break; // their temporary parents count too
            }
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

    /** Deletes ephemeral elements of ended sessions in one revision, until it has done so much work. */
    static void deleteOrphans(Step step, int room) {
        int until = step.work() + room;
        for (Ephemeral next = step.state.sessions.firstOrphan();
                next != null && step.work() < until;
                next = step.state.sessions.firstOrphan()) {
            Registrations.end(step, next.namespace(), next.path(), Cause.SESSION_ENDED);
        }
    }

    /** Refuses to drop a namespace with more leases or waiting requests than one entry can end. */
    static @Nullable Refused refuseToDropCrowded(State state, String namespace, ErrorCode code) {
        if (!state.locks.isBounded() || !state.locks.trace().hasMoreThan(namespace, ENDS_AT_ONCE)) {
            return null;
        }
        return new Refused(
                code,
                "namespace " + namespace + " has more than " + ENDS_AT_ONCE
                        + " held or requested targets, so it can't be dropped"
                        + " at once; \"whatnot admin drop\" and Admin.dropNamespace first revoke them in steps");
    }

    /** The leases and claims in a namespace, by id. */
    static List<Lease> leasesIn(State state, String namespace) {
        return state.locks.trace().heldIn(namespace, AbsolutePath.ROOT, Scope.PREFIX, Integer.MAX_VALUE).stream()
                .map(obstacle -> Objects.requireNonNull(obstacle.lease()))
                .sorted(Comparator.comparing(Lease::id))
                .toList();
    }

    /**
     * Drops a namespace in one revision, with its policies, leases, claims, waiting requests, elements and pools. Then
     * grants the requests in other namespaces that no longer need to wait.
     */
    static Result dropNamespace(Step step, Request request, String namespace, Cause cause) {
        State state = step.state;
        step.revision();
        Actor actor = Views.actor(state, request.session());
        Pruning.forgetAll(state, namespace);
        List<Freed> freed = new ArrayList<>();
        for (Lease lease : leasesIn(state, namespace)) {
            freed.addAll(Leases.endLease(step, lease, cause));
            Leases.tellLost(step, lease, cause); // the holder did not release it explicitly
        }
        Refused gone = Namespaces.noSuch(namespace);
        for (LockTrace.Obstacle waiting :
                state.locks.trace().waitingIn(namespace, AbsolutePath.ROOT, Scope.PREFIX, Integer.MAX_VALUE)) {
            freed.addAll(Leases.fail(step, Objects.requireNonNull(waiting.request()), gone));
        }
        Registrations.deleteAll(step, namespace, AbsolutePath.ROOT, cause, actor);
        PoolRules.forgetAll(state, namespace);
        KeyNamespaces.drop(state, namespace);
        state.elements.dropNamespace(namespace);
        state.locks.cutDeadlocksIn(namespace, true); // the default, for a new namespace with this name
        step.dropped(namespace);
        Leases.grantAfter(step, freed); // owners that waited here may have blocked other namespaces
        return new Result.Done(new Revision(step.revision()));
    }
}
