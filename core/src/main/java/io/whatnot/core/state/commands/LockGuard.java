package io.whatnot.core.state.commands;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Views;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Protects elements from changes that the locks of others forbid. */
final class LockGuard {
    private static final String RECALLED = ". The lease is cached and has been recalled, so try again";

    private LockGuard() {}

    /**
     * Refuses a change if another owner's lock forbids it, or if the lease it names has ended or does not cover it. The
     * change counts as a momentary EXCLUSIVE request on all targets. The first target is the command's own path. A refusal
     * recalls the cached leases that are in the way.
     */
    static @Nullable Refused refuseMutation(
            Step step, Request request, String namespace, long leaseSequence, List<Target> targets) {
        State state = step.state;
        Owner owner = Owner.of(request);
        if (leaseSequence != 0) {
            LeaseId id = new LeaseId(request.session(), leaseSequence);
            Lease lease = state.locks.lease(id);
            if (lease == null) {
                return new Refused(
                        ErrorCode.STALE_TOKEN, "the change names lease " + id + ", which is not held any more");
            }
            if (!coversPath(lease, namespace, targets.get(0))) {
                return new Refused(
                        ErrorCode.STALE_TOKEN,
                        "the change of " + targets.get(0) + " names lease " + id + ", which covers " + lease.targets());
            }
            owner = lease.owner();
        }
        if (!state.locks.isHeldAgainst(namespace, targets, owner)) {
            return null;
        }
        Recalls.recallAgainst(step, namespace, targets, owner);
        WaitingRequest asked = new WaitingRequest(
                0, new LeaseId(request.session(), request.sequence()), namespace, targets, owner, 0, 0, 0, "");
        Detail.Blocked blocked = new Detail.Blocked(0, Views.blockers(state, asked, Views.BLOCKERS_SHOWN));
        return new Refused(
                ErrorCode.LOCKED,
                targets.get(0).path() + " is locked"
                        + blocked.blockers().stream()
                                .findFirst()
                                .map(by -> ": " + by.holder() + " has held " + by.target() + " for "
                                        + (state.timeMillis - by.sinceMillis()) / 1_000 + " s"
                                        + (by.label().isEmpty() ? "" : ", labelled \"" + by.label() + "\"")
                                        + (by.caching() == Caching.NONE ? "" : RECALLED))
                                .orElse(""),
                blocked);
    }

    private static boolean coversPath(Lease lease, String namespace, Target target) {
        return lease.covers(namespace, target.shared());
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    static List<Target> elementTargets(AbsolutePath path, List<AbsolutePath> alsoCreated) {
        Target itself = new Target(path, Scope.ELEMENT, Mode.EXCLUSIVE);
        if (alsoCreated.isEmpty()) {
            return List.of(itself);
        }
        List<Target> targets = new ArrayList<>(alsoCreated.size() + 1);
        targets.add(itself);
        for (AbsolutePath created : alsoCreated) {
            if (!created.equals(path)) {
                targets.add(new Target(created, Scope.ELEMENT, Mode.EXCLUSIVE));
            }
        }
        return targets;
    }
}
