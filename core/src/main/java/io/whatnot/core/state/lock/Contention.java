package io.whatnot.core.state.lock;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.lock.LockTrace.Obstacle;
import io.whatnot.core.state.map.OrderedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds who waits for a lease, and who holds what a request waits for. Never walks along a queue. */
public final class Contention {
    private final Locks locks;

    Contention(Locks locks) {
        this.locks = locks;
    }

    /** The oldest request that conflicts with a lease, or waits for its pool; null if there is none. O(depth). */
    public @Nullable WaitingRequest oldestWaitingFor(Lease lease) {
        long oldest = Queues.NONE;
        for (Target target : lease.targets()) {
            if (target.isClaim()) {
                OrderedMap.Entry<Long, LeaseId> head =
                        locks.pools().of(lease.namespace(), target).queue().first();
                oldest = head == null ? oldest : head.key();
            } else {
                oldest = Math.min(oldest, locks.queues().nextAgainst(lease.namespace(), target, 0));
            }
        }
        return locks.waitingAt(oldest);
    }

    /** Whether a waiting request conflicts with one of these locks. O(depth). */
    public boolean isAwaited(String namespace, List<Target> targets) {
        return targets.stream().anyMatch(target -> locks.queues().nextAgainst(namespace, target, 0) != Queues.NONE);
    }

    /** Up to {@code max} leases of other owners that conflict with a request, or other claims in its pool. */
    public List<Obstacle> holders(WaitingRequest request, int max) {
        if (request.isClaim()) {
            Pools.Place pool =
                    Pools.placeOf(request.namespace(), request.targets().get(0));
            return locks.trace().claimsOf(pool, max + 1).stream()
                    .filter(claim ->
                            claim.lease() != null && !claim.lease().id().equals(request.id()))
                    .limit(max)
                    .toList();
        }
        Map<LeaseId, Obstacle> found = new LinkedHashMap<>();
        for (Target target : request.targets()) {
            locks.holders().visitOthers(request.namespace(), target, request.owner(), (id, owner) -> {
                if (found.size() < max) {
                    Lease lease = locks.byId(id);
                    Target held = lease.targets().stream()
                            .filter(target::conflictsWith)
                            .findFirst()
                            .orElseThrow();
                    found.putIfAbsent(id, new Obstacle(lease, null, held));
                }
                return found.size() < max;
            });
        }
        return List.copyOf(found.values());
    }
}
