package io.whatnot.core.testing;

import static io.whatnot.core.testing.ReferenceModel.refused;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import java.util.stream.Stream;

/** The cached leases of the reference model. After each change of an owner, it looks for grants and circles everywhere. */
final class ReferenceCaching {
    private final ReferenceModel model;

    ReferenceCaching(ReferenceModel model) {
        this.model = model;
    }

    static boolean isAboutCaching(Command command) {
        return command instanceof LeaseCommand.Adopt
                || (command instanceof LeaseCommand.Acquire acquire && (acquire.cached() || acquire.copyOf() != 0));
    }

    static ReferenceOwner ownerOf(LeaseId cached) {
        return new ReferenceOwner(cached.session(), "cached:" + cached.session() + "." + cached.sequence(), 0);
    }

    static boolean namesOnlyCached(Refused refused) {
        return refused.detail() instanceof Detail.Blocked blocked
                && blocked.blockers().stream().allMatch(blocker -> blocker.caching() != Caching.NONE);
    }

    /** Whether a request gets its wish: it conflicts with nothing that is held or waited for, whoever's that is. */
    boolean isCached(ReferenceRequest request) {
        return request.cached()
                && Stream.concat(model.locks.leases.stream(), model.locks.waiting.stream())
                        .noneMatch(other -> conflict(request, other));
    }

    /** Recalls each cached lease of another owner that is in the way of a request. */
    void recallFor(ReferenceRequest request) {
        for (ReferenceLease lease : model.locks.leasesIn(request.namespace())) {
            if (lease.caching() == Caching.CACHED
                    && !lease.owner().equals(request.owner())
                    && conflict(request, lease)) {
                ReferenceLease recalled = lease.with(lease.owner(), Caching.RECALLED);
                model.locks.replace(lease, recalled);
                if (model.recovery.isUsable(lease.id())) {
                    model.push(lease.id(), recalled.granted());
                }
            }
        }
    }

    Result adopt(ReferenceSession session, Request request, LeaseCommand.Adopt adopt) {
        LeaseId id = new LeaseId(session.id, adopt.lease());
        ReferenceLease lease = model.locks.lease(id);
        if (lease == null) {
            return model.locks.refuseNotHeld(session, id);
        }
        if (!model.recovery.isUsable(id)) {
            return model.recovery.refusal();
        }
        return handOver(lease, request.owner())
                ? new Result.Done(new Revision(model.revision))
                : refused(ErrorCode.INVALID_ARGUMENT);
    }

    /** Makes it an ordinary lease of the owner with this label, or of its own for none; returns whether that is allowed. */
    boolean handOver(ReferenceLease lease, String label) {
        ReferenceOwner owner =
                label.isEmpty() ? lease.owner() : new ReferenceOwner(lease.id().session(), label, 0);
        ReferenceLease adopted = lease.with(owner, Caching.NONE).releasing(ReleaseMode.SYNC, 0);
        if (!owner.equals(lease.owner()) && (!isUnadopted(lease) || meetsAnother(adopted))) {
            return false;
        }
        model.locks.replace(lease, adopted);
        settle();
        return true;
    }

    Result copy(ReferenceSession session, ReferenceRequest asked, long sequence) {
        LeaseId id = new LeaseId(session.id, sequence);
        ReferenceLease original = model.locks.lease(id);
        if (original == null) {
            return model.locks.refuseNotHeld(session, id);
        }
        if (!isUnadopted(original)
                || !original.namespace().equals(asked.namespace())
                || !original.targets().equals(asked.targets())
                || !model.locks.holdersInTheWay(asked).isEmpty()) {
            return refused(ErrorCode.INVALID_ARGUMENT);
        }
        Result granted = model.locks.grant(asked, asked.owner(), original.token(), Caching.NONE);
        settle();
        return granted;
    }

    private void settle() {
        model.locks.grantAll();
        model.locks.cutDeadlocks();
    }

    private static boolean isUnadopted(ReferenceLease lease) {
        return lease.owner().equals(ownerOf(lease.id()))
                && !lease.targets().get(0).isClaim();
    }

    private boolean meetsAnother(ReferenceLease lease) {
        return model.locks.leases.stream()
                .filter(other ->
                        !other.id().equals(lease.id()) && !other.owner().equals(lease.owner()))
                .anyMatch(other -> conflict(lease, other));
    }

    private static boolean conflict(WaitGraph.Claim one, WaitGraph.Claim other) {
        return one.namespace().equals(other.namespace())
                && one.targets().stream()
                        .anyMatch(mine -> other.targets().stream().anyMatch(mine::conflictsWith));
    }
}
