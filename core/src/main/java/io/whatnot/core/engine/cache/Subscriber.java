package io.whatnot.core.engine.cache;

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
 * The lease of a reader of a cache.
 *
 * @param timeoutMillis for how long it serves after the time of its last answer
 */
record Subscriber(LeaseId lease, long timeoutMillis) {
    /** The subscribers of a cache, by their sessions. A session can have two for a moment, if the release of one is late. */
    static Map<Long, List<Subscriber>> allOf(CachePaths cache, State state) {
        Map<Long, List<Subscriber>> subscribers = new LinkedHashMap<>();
        List<Target> all = List.of(new Target(cache.root(), Scope.PREFIX, Mode.EXCLUSIVE));
        for (Lease lease : state.locks().heldAgainst(cache.namespace(), all, Owner.NOBODY)) {
            for (Target target : lease.targets()) {
                if (target.mode() == Mode.SHARED && cache.equals(CachePaths.around(cache.namespace(), target.path()))) {
                    long timeoutMillis = CachePaths.timeoutMillisOf(lease.label());
                    if (timeoutMillis > 0) {
                        subscribers
                                .computeIfAbsent(lease.id().session(), session -> new ArrayList<>(1))
                                .add(new Subscriber(lease.id(), timeoutMillis));
                    }
                }
            }
        }
        return subscribers;
    }
}
