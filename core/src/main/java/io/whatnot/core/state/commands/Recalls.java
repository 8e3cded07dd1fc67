package io.whatnot.core.state.commands;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Backlog;
import io.whatnot.core.state.lock.Freed;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Locks;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.WaitCycles;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of cached leases, which a client keeps until another owner needs them.
 *
 * <p>A cached lease has an owner of its own, which never waits. So it is in no deadlock, whichever thread of the client
 * used it last. Before its user waits for something, the client lets that user adopt or copy the lease. Then the usual
 * searches find every circle.
 */
final class Recalls {
    private Recalls() {}

    /** Recalls all cached leases that keep an owner from these targets, or leaves some to the backlog. */
    static void recallAgainst(Step step, String namespace, List<Target> targets, Owner owner) {
        if (step.state.locks.recallable().count() == 0) {
            return;
        }
        step.recall(now -> {
            Locks locks = now.state.locks;
            if (!recallWhatFits(now, namespace, targets, owner, locks.isBounded() ? now.room() : Integer.MAX_VALUE)) {
                targets.forEach(
                        target -> locks.backlog().add(new Backlog.Task(Backlog.Kind.RECALL, namespace, target)));
            }
        });
    }

    /** Recalls until it has done so much work, and returns false if leases may be left. */
    static boolean recallWhatFits(Step step, String namespace, List<Target> targets, Owner owner, int room) {
        int before = step.work();
        List<LeaseId> leases = step.state.locks.recallable().against(namespace, targets, owner, room);
        for (LeaseId id : leases) {
            if (step.work() - before >= room) {
                return false;
            }
            recall(step, id);
        }
        return leases.size() < room;
    }

    /** Marks a cached lease as recalled, and tells its holder. */
    private static void recall(Step step, LeaseId id) {
        State state = step.state;
        Lease recalled = state.locks.recall(Objects.requireNonNull(state.locks.lease(id)));
        step.worked(recalled.targets());
        if (RecoveryRules.isUsable(state, id)) { // the push would also confirm the grant
            step.push(id, recalled.granted());
        }
    }

    static Result adopt(Step step, Request request, LeaseCommand.Adopt adopt) {
        State state = step.state;
        LeaseId id = new LeaseId(request.session(), adopt.lease());
        Lease lease = state.locks.lease(id);
        if (lease == null) {
            return Leases.refuseNotHeld(state, id);
        }
        if (!RecoveryRules.isUsable(state, id)) {
            return state.recoveringRefusal();
        }
        Refused refused = adopt(step, lease, request.owner());
        return refused != null ? refused : new Result.Done(new Revision(state.revision));
    }

    /**
     * Makes a lease an ordinary one, which is not cached and whose holder waits for its release; returns null if it has succeeded.
     *
     * @param label its new owner; empty to keep the owner
     */
    static @Nullable Refused adopt(Step step, Lease lease, String label) {
        State state = step.state;
        Owner owner = label.isEmpty() ? lease.owner() : new Owner(lease.id().session(), label, 0);
        if (owner.equals(lease.owner()) && lease.caching() == Caching.NONE) {
            state.locks.grant(lease.releasing(ReleaseMode.SYNC, 0));
            return null;
        }
        if (!owner.equals(lease.owner()) && !mayChangeItsOwner(state, lease, owner)) {
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "owner \"" + label + "\" can't adopt lease " + lease.id() + ": it was not granted as cached,"
                            + " has been adopted, or its owner holds a conflicting lease; ask for a lease instead");
        }
        state.locks.end(lease);
        state.locks.grant(lease.with(owner, Caching.NONE).releasing(ReleaseMode.SYNC, 0));
        if (state.locks.isWaiting(owner) || state.locks.isWaiting(lease.owner())) {
            waitsHaveChanged(step, lease.namespace(), lease.targets());
        }
        return null;
    }

    private static boolean mayChangeItsOwner(State state, Lease lease, Owner owner) {
        return lease.hasOwnOwner()
                && !lease.isClaim()
                && state.locks.heldAgainst(lease.namespace(), lease.targets(), owner).stream()
                        .allMatch(held -> held.id().equals(lease.id()));
    }

    /**
     * Grants one of the owners that share a cached lease a lease of its own, with the same token. It passes the queue,
     * because the requests there wait for this owner's use anyway.
     */
    static Result copy(Step step, WaitingRequest asked, long original) {
        State state = step.state;
        LeaseId id = new LeaseId(asked.id().session(), original);
        Lease lease = state.locks.lease(id);
        if (lease == null) {
            return Leases.refuseNotHeld(state, id);
        }
        if (!lease.hasOwnOwner()
                || !lease.namespace().equals(asked.namespace())
                || !lease.targets().equals(asked.targets())
                || state.locks.isHeldAgainst(asked.namespace(), asked.targets(), asked.owner())) {
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    asked.targets() + " in " + asked.namespace() + " can't be a copy of lease " + id
                            + ", which must be a cached lease on the same targets that no owner has adopted;"
                            + " ask for a lease instead");
        }
        state.sessions.own(asked.id(), asked.targets().size());
        Result granted = Leases.grant(step, asked, asked.owner(), Caching.NONE, ReleaseMode.SYNC, lease.token());
        if (state.locks.isWaiting(asked.owner())) {
            waitsHaveChanged(step, asked.namespace(), asked.targets());
        }
        return granted;
    }

    /** A waiting owner has got targets without a wait. That can close a circle, or let a request pass others. */
    private static void waitsHaveChanged(Step step, String namespace, List<Target> targets) {
        Leases.grantAfter(
                step,
                targets.stream()
                        .map(target -> new Freed(namespace, target, true))
                        .toList());
        WaitCycles.cutDeadlocks(step);
    }
}
