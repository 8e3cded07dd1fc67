package io.whatnot.core.testing;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import java.util.List;
import java.util.Objects;

/** The reference model's rules for leases whose holders don't wait for the release. */
final class ReferenceDeferrals {
    private static final long SECOND = 1_000;

    private final ReferenceModel model;

    ReferenceDeferrals(ReferenceModel model) {
        this.model = model;
    }

    Result makeAsync(LeaseId granted) {
        ReferenceLease lease = lease(granted);
        if (lease.caching() == Caching.NONE) {
            model.locks.replace(lease, lease.releasing(ReleaseMode.ASYNC, 0));
        }
        return lease(granted).granted();
    }

    Refused orDeferral(Request request, Refused refused, List<Blocker> blockers) {
        long beganMillis = request.deferredMillis() == 0 ? model.now : request.deferredMillis();
        return refused.code() != ErrorCode.UNAVAILABLE && recalls(blockers, beganMillis)
                ? new Refused(ErrorCode.UNAVAILABLE, "", new Detail.Blocked(0, blockers))
                : refused;
    }

    /** The new deadline of a wait whose time is up; 0 if it ends. */
    long extendedDeadline(ReferenceRequest request, List<Blocker> blockers) {
        if (!recalls(blockers, request.sinceMillis())) {
            return 0;
        }
        ReferenceLease first = lease(notCached(blockers).getFirst());
        return Math.min(model.now + Math.max(2, model.now - first.recalledMillis()), request.sinceMillis() + SECOND);
    }

    private boolean recalls(List<Blocker> blockers, long beganMillis) {
        List<LeaseId> ids = notCached(blockers);
        if (ids.isEmpty()
                || model.now >= beganMillis + SECOND
                || ids.stream().anyMatch(id -> justifiesARefusal(id, beganMillis))) {
            return false;
        }
        for (LeaseId id : ids) {
            if (lease(id).release() == ReleaseMode.ASYNC) {
                model.locks.replace(lease(id), lease(id).releasing(ReleaseMode.RECALLED, model.now));
                model.push(id, lease(id).granted());
            }
        }
        return true;
    }

    private static List<LeaseId> notCached(List<Blocker> blockers) {
        return blockers.stream()
                .filter(blocker -> blocker.caching() == Caching.NONE)
                .map(Blocker::id)
                .toList();
    }

    private boolean justifiesARefusal(LeaseId id, long beganMillis) {
        ReferenceLease lease = model.locks.lease(id);
        return lease == null
                || lease.release() == ReleaseMode.SYNC
                || (lease.release() == ReleaseMode.RECALLED && model.now >= lease.recalledMillis() + SECOND)
                || lease.sinceMillis() > beganMillis
                || !model.recovery.isUsable(id);
    }

    private ReferenceLease lease(LeaseId id) {
        return Objects.requireNonNull(model.locks.lease(id));
    }
}
