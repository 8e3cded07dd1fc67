package io.whatnot.core.state.rules;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Backlog;
import io.whatnot.core.state.lock.Freed;
import io.whatnot.core.state.lock.Grants;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.UnboundedGrants;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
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
            return RecoveryRules.isUsable(state, id) ? lease.granted() : state.recoveringRefusal();
        }
        WaitingRequest waiting = state.locks.waiting(id);
        return waiting == null ? null : queued(state, waiting);
    }

    /** Refuses the additional targets if the session would exceed its limit, or the state is full. */
    public static @Nullable Refused refuseToHoldMore(State state, long id, int targets) {
        Session session = state.sessions.require(id);
        boolean countsEphemerals = state.level() < FeatureLevel.FIFTEENTH;
        int owned = countsEphemerals ? session.owned() : session.targets();
        if (owned + session.ends().size() + targets > state.settings.ownedMax()) {
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "session " + session.id() + " owns " + owned
                            + (countsEphemerals
                                    ? " locks, queued requests and ephemeral elements, and "
                                    : " locks and queued requests, and ")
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

    /**
     * Turns a grantable request into a lease. The caller has already counted its targets for the session.
     *
     * @param release the mode of the lease, unless it is cached
     */
    public static Result grant(Step step, WaitingRequest request, ReleaseMode release) {
        State state = step.state;
        if (mayBeCached(state, request)) {
            return grant(
                    step, request, Owner.ofCached(request.id()), Caching.CACHED, ReleaseMode.SYNC, step.revision());
        }
        // An owner without a label sends only one request, so it holds nothing yet.
        long token = request.owner().label().isEmpty()
                ? 0
                : state.locks.coveringToken(request.namespace(), request.targets(), request.owner());
        return grant(step, request, request.owner(), Caching.NONE, release, token != 0 ? token : step.revision());
    }

    /** Whether a request that is granted now may be cached: nobody waits for it, and it is no re-entrance. */
    private static boolean mayBeCached(State state, WaitingRequest request) {
        return request.cached()
                && !state.locks.isHeldAgainst(request.namespace(), request.targets(), Owner.NOBODY)
                && !state.locks.contention().isAwaited(request.namespace(), request.targets());
    }

    public static Result grant(
            Step step, WaitingRequest request, Owner owner, Caching caching, ReleaseMode release, long token) {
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
                caching,
                release,
                0);
        state.locks.grant(lease);
        if (lease.ttlMillis() != 0) {
            state.addDeadline(deadlineOf(lease));
        }
        step.lock(lease, Change.LOCKED, Cause.REQUEST, actor(state, request.id().session()));
        return lease.granted();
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
        return lease;
    }

    /** Grants the freed targets to waiting requests. */
    public static void grantAfter(Step step, List<Freed> freed) {
        Locks locks = step.state.locks;
        grant(step, () -> Grants.after(locks, freed), () -> new UnboundedGrants(locks, freed));
    }

    /** Grants the requests that may overtake because this one was queued. */
    public static void grantAfter(Step step, WaitingRequest newcomer) {
        Locks locks = step.state.locks;
        grant(step, () -> Grants.after(locks, newcomer), () -> new UnboundedGrants(locks, newcomer));
    }

    /** Grants all requests that can be granted, after granting was suspended. */
    public static void grantAll(Step step) {
        Locks locks = step.state.locks;
        grant(step, () -> Grants.of(locks, Backlog.GRANT_ALL, 0), () -> new UnboundedGrants(locks));
    }

    /** Grants in order of arrival, and leaves to the backlog what does not fit. Grants nothing during recovery. */
    private static void grant(Step step, Supplier<Grants> bounded, Supplier<UnboundedGrants> unbounded) {
        Locks locks = step.state.locks;
        if (step.state.isRecovering() || locks.waitingCount() == 0) {
            return;
        }
        if (locks.isBounded()) {
            Grants grants = bounded.get();
            if (grantWhatFits(step, grants, step.room()) != 0) {
                grants.rest().forEach(locks.backlog()::add);
            }
            return;
        }
        UnboundedGrants grants = unbounded.get();
        for (WaitingRequest next = grants.next(); next != null; next = grants.next()) {
            grantWaiting(step, next);
        }
    }

    /**
     * Goes on with a pass until it has done so much work.
     *
     * @return the last arrival that it has checked if some of the pass is left, and otherwise 0
     */
    public static long grantWhatFits(Step step, Grants grants, int room) {
        int until = step.work() + room;
        long checked = 0;
        for (WaitingRequest next = grants.next(); next != null; next = grants.next()) {
            if (checked != 0 && step.work() >= until) {
                return checked;
            }
            checked = next.arrival();
            step.worked(next.targets());
            if (grants.isGrantable(next)) {
                grantWaiting(step, next);
            }
        }
        return 0;
    }

    static void grantWaiting(Step step, WaitingRequest request) {
        step.state.locks.withdraw(request);
        step.state.removeDeadline(deadlineOf(request));
        step.push(request.id(), grant(step, request, ReleaseMode.SYNC));
        step.waited(request.sinceMillis());
        QueueEvents.waitEnded(step, request, WaitOutcome.GRANTED);
    }

    /** Ends leases, notifies holders that did not release them, and grants the freed targets. */
    public static void endLeases(Step step, List<Lease> leases, Cause cause) {
        List<Freed> freed = new ArrayList<>();
        for (Lease lease : leases) {
            freed.addAll(endLease(step, lease, cause));
            if (cause != Cause.REQUEST) {
                tellLost(step, lease, cause);
            }
        }
        grantAfter(step, freed);
    }

    /** Ends a lease and returns the freed targets. Does not notify the holder. */
    public static List<Freed> endLease(Step step, Lease lease, Cause cause) {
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
        return freed(state, lease.namespace(), lease.targets(), elsewhere, 0);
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
    public static List<Freed> withdraw(Step step, WaitingRequest waiting, WaitOutcome outcome) {
        State state = step.state;
        QueueEvents.waitEnded(step, waiting, outcome);
        boolean elsewhere = state.locks.rule().isWaitedFor(waiting);
        state.locks.withdraw(waiting);
        state.removeDeadline(deadlineOf(waiting));
        state.noteActivity(waiting.namespace(), waiting.targets());
        state.sessions.disown(waiting.id(), waiting.targets().size());
        step.worked(waiting.targets());
        return freed(state, waiting.namespace(), waiting.targets(), elsewhere, waiting.arrival());
    }

    /** Removes a request from the queue and sends its client the reason. */
    public static List<Freed> fail(Step step, WaitingRequest waiting, Refused why) {
        List<Freed> freed = withdraw(step, waiting, QueueEvents.outcomeOf(why));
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
        if (!step.state.locks.backlog().isEmpty()
                && !step.state.isRecovering()
                && !step.state.locks.rule().mustWait(waiting)) {
            grantWaiting(step, waiting); // its turn came in time
            return;
        }
        Detail.Blocked blocked = blocked(step.state, waiting);
        long extendedMillis = Deferrals.extendedDeadline(step, waiting, blocked.blockers());
        if (extendedMillis != 0) {
            step.state.addDeadline(deadlineOf(step.state.locks.extend(waiting, extendedMillis)));
            return;
        }
        Refused timeout = new Refused(
                ErrorCode.LOCK_TIMEOUT,
                waiting.targets() + " was not granted within " + (step.now() - waiting.sinceMillis()) + " ms",
                blocked);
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

    @SuppressWarnings("MixedMutabilityReturnType")
    private static List<Freed> freed(
            State state, String namespace, List<Target> targets, boolean elsewhere, long after) {
        if (state.locks.waitingCount() == 0) {
            return List.of(); // no request waits
        }
        List<Freed> freed = new ArrayList<>(targets.size());
        for (Target target : targets) {
            freed.add(new Freed(namespace, target, elsewhere, after));
        }
        return freed;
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
