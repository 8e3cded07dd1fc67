package io.whatnot.core.engine.cache;

import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Owner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the leases of one cache say.
 *
 * @param subscribers by their sessions. A session can have two for a moment, if the release of one is late
 * @param updating beside 0.6: the stripes in which one of its updates is running
 */
record CacheLeases(Map<Long, List<Subscriber>> subscribers, CacheKeys updating) {
    /** @param timeoutMillis for how long it serves after the time of its last answer */
    record Subscriber(LeaseId lease, long timeoutMillis) {}

    static CacheLeases of(CachePaths cache, State state) {
        Map<Long, List<Subscriber>> subscribers = new LinkedHashMap<>();
        List<CacheKeys> updating = new ArrayList<>();
        List<Target> all = List.of(new Target(cache.root(), Scope.PREFIX, Mode.EXCLUSIVE));
        for (Lease lease : state.locks().heldAgainst(cache.namespace(), all, Owner.NOBODY)) {
            for (Target target : lease.targets()) {
                if (!cache.equals(CachePaths.around(cache.namespace(), target.path()))) {
                    continue;
                }
                if (cache.sectionOf(target.path()).equals(CachePaths.UPDATES)
                        && !lease.label().equals(CachePaths.UPDATE_LABEL)) {
                    updating.add(CachePaths.keysAt(target.path()));
                } else if (target.mode() == Mode.SHARED) {
                    long timeoutMillis = CachePaths.timeoutMillisOf(lease.label());
                    if (timeoutMillis > 0) {
                        subscribers
                                .computeIfAbsent(lease.id().session(), session -> new ArrayList<>(1))
                                .add(new Subscriber(lease.id(), timeoutMillis));
                    }
                }
            }
        }
        return new CacheLeases(subscribers, CacheKeys.union(updating));
    }
}
