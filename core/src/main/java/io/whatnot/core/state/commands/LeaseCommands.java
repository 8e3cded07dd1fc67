package io.whatnot.core.state.commands;

import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Deferrals;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.PoolRules;
import io.whatnot.core.state.rules.QueueEvents;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.Views;
import io.whatnot.core.state.rules.WaitCycles;
import java.util.List;

/** Acquires, renews, adopts and releases leases, and cancels requests for them. */
final class LeaseCommands {
    private LeaseCommands() {}

    static Result execute(Step step, Request request, LeaseCommand command) {
        return switch (command) {
            case LeaseCommand.Acquire acquire -> acquire(step, request, acquire);
            case LeaseCommand.Renew renew -> renew(step, request, renew);
            case LeaseCommand.Adopt adopt -> Recalls.adopt(step, request, adopt);
            case LeaseCommand.Release release -> release(step, request, release);
            case LeaseCommand.Cancel cancel -> cancel(step, request, cancel);
        };
    }

    private static Result acquire(Step step, Request request, LeaseCommand.Acquire acquire) {
        State state = step.state;
        Settings settings = state.settings;
        if (state.isRecovering()) {
            return state.recoveringRefusal();
        }
        Refused refused = Namespaces.refuseUse(state, acquire.namespace());
        if (refused == null) {
            refused = Leases.refuseToHoldMore(
                    state, request.session(), acquire.targets().size());
        }
        if (refused != null) {
            return refused;
        }
        List<Target> targets = acquire.targets();
        if (acquire.isClaim()) {
            Target claim = targets.get(0);
            refused = PoolRules.refuseClaim(state, acquire.namespace(), claim);
            if (refused != null) {
                return refused;
            }
            targets = List.of(PoolRules.served(state, acquire.namespace(), claim));
        }
        state.noteLeaseTtl(acquire.ttlMillis());
        Owner owner = Owner.of(request);
        WaitingRequest asked = new WaitingRequest(
                WaitingRequest.NOT_ARRIVED,
                new LeaseId(request.session(), request.sequence()),
                state.elements.sharedName(acquire.namespace()),
                targets,
                owner,
                acquire.ttlMillis(),
                step.now(),
                step.now() + acquire.waitMillis(),
                acquire.label(),
                acquire.cached());
        if (acquire.copyOf() != 0) {
            return Recalls.copy(step, asked, acquire.copyOf());
        }
        if (!state.locks.rule().mustWait(asked)) {
            state.sessions.own(asked.id(), asked.targets().size());
            Namespaces.createIfMissing(step, acquire.namespace());
            // One confirmed claim does not show that a pool is full, so claims can't follow the rules of Deferrals.
            boolean isAsync = acquire.asyncRelease() && !acquire.isClaim();
            return Leases.grant(step, asked, isAsync ? ReleaseMode.ASYNC : ReleaseMode.SYNC);
        }
        if (acquire.waitMillis() == 0) {
            Recalls.recallAgainst(step, asked.namespace(), asked.targets(), owner);
            return new Refused(
                    ErrorCode.LOCK_TIMEOUT,
                    asked.targets() + " can't be granted now, and the request does not wait",
                    Leases.blocked(state, asked));
        }
        if (state.locks.isWaiting(owner)) {
            return new Refused(
                    ErrorCode.OWNER_BUSY,
                    "owner \"" + owner.label() + "\" of session " + owner.session()
                            + " already has a queued request, and can't also wait for " + asked.targets()
                            + "; use another owner, or ask for everything in one request");
        }
        for (Target target : asked.targets()) {
            if (state.locks.trace().queueLength(acquire.namespace(), target) >= settings.waitersMax()) {
                Refused full = new Refused(
                        ErrorCode.TOO_MANY_WAITERS,
                        settings.waitersMax() + " requests wait at " + target.path()
                                + ", which is the limit (setting waitersMax); try again later");
                return Deferrals.orDeferral(step, request, full, Views.holders(state, asked));
            }
        }
        List<Locks.Wait> deadlock = deadlock(state, asked);
        if (deadlock.isEmpty()) {
            return enqueue(step, asked);
        }
        QueueEvents.waitEnded(step, asked, WaitOutcome.DEADLOCK);
        return WaitCycles.refuseDeadlock(state, asked, deadlock);
    }

    private static List<Locks.Wait> deadlock(State state, WaitingRequest request) {
        return state.level() < FeatureLevel.DEADLOCK_BREAK ? List.of() : state.locks.deadlock(request);
    }

    private static Result enqueue(Step step, WaitingRequest asked) {
        State state = step.state;
        WaitingRequest waiting = state.locks.enqueue(asked);
        state.sessions.own(waiting.id(), waiting.targets().size());
        state.addDeadline(Leases.deadlineOf(waiting));
        state.noteActivity(waiting.namespace(), waiting.targets());
        Recalls.recallAgainst(step, waiting.namespace(), waiting.targets(), waiting.owner());
        Result queued = Leases.queued(state, waiting);
        Leases.grantAfter(step, waiting);
        return queued;
    }

    private static Result renew(Step step, Request request, LeaseCommand.Renew renew) {
        State state = step.state;
        LeaseId id = new LeaseId(request.session(), renew.lease());
        Lease lease = state.locks.lease(id);
        if (lease == null) {
            return Leases.refuseNotHeld(state, id);
        }
        if (!RecoveryRules.isUsable(state, id)) {
            return state.recoveringRefusal();
        }
        if (lease.ttlMillis() == 0) {
            return renew.ttlMillis() == 0
                    ? new Result.Renewed(0)
                    : new Refused(
                            ErrorCode.INVALID_ARGUMENT,
                            "lease " + id + " was acquired without a ttl, so it lives as long as its session"
                                    + " and can't get a ttl later");
        }
        long ttl = renew.ttlMillis() == 0 ? lease.ttlMillis() : renew.ttlMillis();
        return new Result.Renewed(Leases.renewed(state, lease, ttl).deadlineMillis());
    }

    private static Result release(Step step, Request request, LeaseCommand.Release release) {
        State state = step.state;
        LeaseId id = new LeaseId(request.session(), release.lease());
        Lease lease = state.locks.lease(id);
        if (lease == null) {
            Result refused = Leases.refuseNotHeld(state, id);
            if (state.locks.waiting(id) == null) {
                state.sessions.bury(request.session(), release.lease());
            }
            return refused;
        }
        Leases.endLeases(step, List.of(lease), Cause.REQUEST);
        state.sessions.bury(request.session(), release.lease());
        return new Result.Done(new Revision(step.revision()));
    }

    private static Result cancel(Step step, Request request, LeaseCommand.Cancel cancel) {
        State state = step.state;
        LeaseId id = new LeaseId(request.session(), cancel.request());
        Lease lease = state.locks.lease(id);
        WaitingRequest waiting = state.locks.waiting(id);
        if (lease != null) {
            Leases.endLeases(step, List.of(lease), Cause.REQUEST);
        } else if (waiting != null) {
            Leases.grantAfter(step, Leases.withdraw(step, waiting, WaitOutcome.CANCELLED));
        }
        state.sessions.bury(id.session(), id.sequence());
        return new Result.Done(new Revision(state.revision));
    }
}
