package io.whatnot.core.state.rules;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Deadlocks;
import io.whatnot.core.state.lock.Grants;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Grants, renews and ends leases and waiting requests, and updates the sessions, deadlines and events they affect.
 */
public final class Leases {
    private Leases() {}

    /**
     * Whether the request is stored as a lease or waiting request, so that the session need not store its answer.
     */
    public static boolean isKeptAsLease(Result answer) {
        return answer instanceof Result.Granted || answer instanceof Result.Queued;
    }

    /** The answer to a repeated acquire: the current lease or queue position; null if there is neither. */
    public static @Nullable Result answerTo(State state, LeaseId id) {
        Lease lease = state.locks.lease(id);
        if (lease != null) {
            // During recovery, confirm only reclaimed leases: a later grant may have been lost.
            return RecoveryRules.isUsable(state, id) ? granted(lease) : state.recoveringRefusal();
        }
        WaitingRequest waiting = state.locks.waiting(id);
        return waiting == null ? null : queued(state, waiting);
    }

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
                cut(step, next);
            }
            return;
        }
        for (List<Locks.Wait> deadlock = state.locks.youngestDeadlock();
                !deadlock.isEmpty();
                deadlock = state.locks.youngestDeadlock()) {
            cut(step, deadlock);
        }
    }

    private static void cut(Step step, List<Locks.Wait> deadlock) {
        State state = step.state;
        WaitingRequest youngest = deadlock.get(0).request();
        grantAfter(step, fail(step, youngest, refuseDeadlock(state, youngest, deadlock)));
    }

    public static Refused refuseDeadlock(State state, WaitingRequest request, List<Locks.Wait> deadlock) {
        List<Detail.Wait> shown = deadlock.stream()
                .limit(Views.BLOCKERS_SHOWN)
                .map(wait -> Views.wait(state, wait))
                .toList();
        return new Refused(
                ErrorCode.DEADLOCK,
                "waiting for " + request.targets() + " would cause a deadlock of " + deadlock.size() + " owners: "
                        + inWords(shown),
                new Detail.Deadlock(deadlock.size(), shown));
    }

    public static String inWords(List<Detail.Wait> waits) {
        return waits.stream()
                .map(wait -> wait.request().holder() + " wants "
                        + wait.request().target() + " and waits for "
                        + wait.held().holder() + ", who holds " + wait.held().target())
                .collect(Collectors.joining("; "));
    }

    /** Refuses the additional targets if the session would exceed its limit, or the state is full. */
    public static @Nullable Refused refuseToHoldMore(State state, long id, int targets) {
        Session session = state.sessions.require(id);
        if (session.owned() + session.ends().size() + targets > state.settings.ownedMax()) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "session " + session.id() + " owns " + session.owned()
                            + " locks, queued requests and ephemeral elements, and "
                            + session.ends().size()
                            + " unacknowledged lease endings; its limit is " + state.settings.ownedMax()
                            + " in total (setting ownedMax)");
        }
        return state.refuseGrowth();
    }

    /** Sets the deadline of a lease to now plus the ttl. A ttl of 0 means that the lease has no deadline. */
    public static Lease renewed(State state, Lease lease, long ttlMillis) {
        if (ttlMillis == 0) {
            return lease;
        }
        Lease renewed = lease.renewed(ttlMillis, state.timeMillis + ttlMillis);
        state.removeDeadline(deadlineOf(lease));
        state.addDeadline(deadlineOf(renewed));
        state.locks.grant(renewed);
        state.noteLeaseTtl(ttlMillis);
        return renewed;
    }

    /** Turns a grantable request into a lease. The caller has already counted its targets for the session. */
    public static Result grant(Step step, WaitingRequest request) {
        State state = step.state;
        if (mayBeCached(state, request)) {
            return grant(step, request, Owner.ofCached(request.id()), Caching.CACHED, step.revision());
        }
        // An owner without a label sends only one request, so it holds nothing yet.
        long token = request.owner().label().isEmpty()
                ? 0
                : state.locks.coveringToken(request.namespace(), request.targets(), request.owner());
        return grant(step, request, request.owner(), Caching.NONE, token != 0 ? token : step.revision());
    }

    /** Whether a request that is granted now may be cached: nobody waits for it, and it is no re-entrance. */
    private static boolean mayBeCached(State state, WaitingRequest request) {
        return request.cached()
                && !state.locks.isHeldAgainst(request.namespace(), request.targets(), Owner.NOBODY)
                && !state.locks.contention().isAwaited(request.namespace(), request.targets());
    }

    public static Result grant(Step step, WaitingRequest request, Owner owner, Caching caching, long token) {
        State state = step.state;
        Lease lease = new Lease(
                request.id(),
                request.namespace(),
                request.targets(),
                owner,
                token,
                request.ttlMillis(),
                request.ttlMillis() == 0 ? 0 : step.now() + request.ttlMillis(),
                step.now(),
                request.label(),
                caching);
        state.locks.grant(lease);
        if (lease.ttlMillis() != 0) {
            state.addDeadline(deadlineOf(lease));
        }
        step.lock(lease, Change.LOCKED, Cause.REQUEST, actor(state, request.id().session()));
        return granted(lease);
    }

    /** Restores a lost lease with its original token. */
    public static Lease regrant(Step step, LeaseId id, LeaseCommand.Acquire asked, Owner owner, long token) {
        State state = step.state;
        Lease lease = new Lease(
                id,
                asked.namespace(),
                asked.targets(),
                owner,
                token,
                asked.ttlMillis(),
                asked.ttlMillis() == 0 ? 0 : step.now() + asked.ttlMillis(),
                step.now(),
                asked.label());
        state.locks.grant(lease);
        state.sessions.own(id, asked.targets().size());
        if (lease.ttlMillis() != 0) {
            state.addDeadline(deadlineOf(lease));
            state.noteLeaseTtl(lease.ttlMillis());
        }
        step.lock(lease, Change.LOCKED, Cause.REQUEST, actor(state, id.session()));
        if (state.locks.isWaiting(owner)) {
            cutDeadlocks(step);
        }
        return lease;
    }

    /** Grants waiting requests in order of arrival. Grants nothing during recovery. */
    public static void grantAll(Step step, Grants grants) {
        if (step.state.isRecovering()) {
            return;
        }
        for (WaitingRequest next = grants.next(); next != null; next = grants.next()) {
            step.state.locks.withdraw(next);
            step.state.removeDeadline(deadlineOf(next));
            step.push(next.id(), grant(step, next));
            step.waited(next.sinceMillis());
            QueueEvents.waitEnded(step, next, WaitOutcome.GRANTED);
        }
    }

    /** Grants the freed targets to waiting requests. */
    public static void grantAfter(Step step, List<Grants.Freed> freed) {
        if (step.state.locks.waitingCount() > 0) {
            grantAll(step, step.state.locks.grantsAfter(freed));
        }
    }

    /** Ends leases, notifies holders that did not release them, and grants the freed targets. */
    public static void endLeases(Step step, List<Lease> leases, Cause cause) {
        List<Grants.Freed> freed = new ArrayList<>();
        for (Lease lease : leases) {
            freed.addAll(endLease(step, lease, cause));
            if (cause != Cause.REQUEST) {
                tellLost(step, lease, cause);
            }
        }
        grantAfter(step, freed);
    }

    /** Ends a lease and returns the freed targets. Does not notify the holder. */
    public static List<Grants.Freed> endLease(Step step, Lease lease, Cause cause) {
        State state = step.state;
        Actor actor = actor(state, lease.id().session());
        boolean elsewhere = state.locks.isWaiting(lease.owner());
        QueueEvents.leaseEnds(step, lease, actor, cause);
        state.locks.end(lease);
        RecoveryRules.ended(state, lease.id(), cause);
        if (lease.ttlMillis() != 0) {
            state.removeDeadline(deadlineOf(lease));
        }
        state.sessions.disown(lease.id(), lease.targets().size());
        step.lock(lease, Change.UNLOCKED, cause, actor);
        step.held(lease.sinceMillis());
        return freed(state, lease.namespace(), lease.targets(), elsewhere);
    }

    /** Notifies the holder that its lease has ended, and keeps that answer until the client acknowledges it. */
    public static void tellLost(Step step, Lease lease, Cause cause) {
        Refused lost = new Refused(
                ErrorCode.LEASE_LOST,
                "lease " + lease.id() + " on " + lease.targets() + " ended: " + cause,
                new Detail.Ended(cause));
        step.state.sessions.noteEnd(lease.id().session(), lease.id().sequence(), lost);
        step.push(lease.id(), lost);
    }

    /** Removes a request from the queue and returns the targets it waited for. */
    public static List<Grants.Freed> withdraw(Step step, WaitingRequest waiting, WaitOutcome outcome) {
        State state = step.state;
        QueueEvents.waitEnded(step, waiting, outcome);
        boolean elsewhere = state.locks.isWaitedFor(waiting);
        state.locks.withdraw(waiting);
        state.removeDeadline(deadlineOf(waiting));
        state.noteActivity(waiting.namespace(), waiting.targets());
        state.sessions.disown(waiting.id(), waiting.targets().size());
        return freed(state, waiting.namespace(), waiting.targets(), elsewhere);
    }

    /** Removes a request from the queue and sends its client the reason. */
    public static List<Grants.Freed> fail(Step step, WaitingRequest waiting, Refused why) {
        List<Grants.Freed> freed = withdraw(step, waiting, QueueEvents.outcomeOf(why));
        step.state.sessions.noteEnd(waiting.id().session(), waiting.id().sequence(), why);
        step.push(waiting.id(), why);
        return freed;
    }

    /** Fails a request whose wait has timed out. */
    public static void timeOut(Step step, LeaseId id) {
        WaitingRequest waiting = step.state.locks.waiting(id);
        if (waiting == null) {
            throw new IllegalStateException("request " + id + " has a deadline but does not wait");
        }
        Refused timeout = new Refused(
                ErrorCode.LOCK_TIMEOUT,
                waiting.targets() + " was not granted within " + (step.now() - waiting.sinceMillis()) + " ms",
                blocked(step.state, waiting));
        grantAfter(step, fail(step, waiting, timeout));
    }

    /** Ends a lease that has expired. */
    public static void expire(Step step, LeaseId id) {
        Lease lease = step.state.locks.lease(id);
        if (lease == null) {
            throw new IllegalStateException("lease " + id + " has a deadline but is not held");
        }
        endLeases(step, List.of(lease), Cause.EXPIRED);
    }

    private static List<Grants.Freed> freed(State state, String namespace, List<Target> targets, boolean elsewhere) {
        if (state.locks.waitingCount() == 0) {
            return List.of(); // no request waits
        }
        List<Grants.Freed> freed = new ArrayList<>(targets.size());
        for (Target target : targets) {
            freed.add(new Grants.Freed(namespace, target, elsewhere));
        }
        return freed;
    }

    public static Result granted(Lease lease) {
        return new Result.Granted(
                lease.id(),
                new Token(lease.token()),
                lease.deadlineMillis(),
                lease.targets().get(0).pool(),
                lease.caching());
    }

    public static Result queued(State state, WaitingRequest waiting) {
        return new Result.Queued(
                waiting.id(),
                state.locks.trace().position(waiting),
                Views.blockers(state, waiting, Views.BLOCKERS_SHOWN));
    }

    public static Detail.Blocked blocked(State state, WaitingRequest request) {
        return new Detail.Blocked(
                state.locks.trace().position(request), Views.blockers(state, request, Views.BLOCKERS_SHOWN));
    }

    private static Actor actor(State state, long session) {
        return state.sessions.require(session).actor();
    }

    public static Deadline deadlineOf(Lease lease) {
        return Deadline.ofLease(
                lease.deadlineMillis(), lease.id().session(), lease.id().sequence());
    }

    public static Deadline deadlineOf(WaitingRequest waiting) {
        return Deadline.ofWait(
                waiting.deadlineMillis(), waiting.id().session(), waiting.id().sequence());
    }

    public static Refused refuseNotHeld(State state, LeaseId id) {
        if (state.locks.waiting(id) != null) {
            return new Refused(ErrorCode.INVALID_ARGUMENT, "lease " + id + " is not granted yet; cancel the request");
        }
        if (state.sessions.endOf(id.session(), id.sequence()) instanceof Refused end
                && end.code() == ErrorCode.LEASE_LOST) {
            return end;
        }
        return new Refused(ErrorCode.LEASE_LOST, "no lease " + id + " is held: it was released, or never granted");
    }
}
