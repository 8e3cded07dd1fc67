package io.whatnot.core.engine.cache;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the leases and marks of one cache say.
 *
 * @param subscribers by their sessions. A session can have two for a moment, if the release of one is late
 * @param updating the stripes in which an update is running, and the keys and groups that are marked
 */
record CacheLeases(Map<Long, List<Subscriber>> subscribers, CacheKeys updating) {
    /** The leader reads all marks again when one begins or ends. Beyond so many items, repeated ones included, they stand for all keys. */
    private static final int ITEMS_READ_MAX = 100_000;

    /** Finding a mark costs about as much as reading so many items. */
    private static final int ITEMS_PER_MARK_MIN = 10;

    /** @param timeoutMillis for how long it serves after the time of its last answer */
    record Subscriber(LeaseId lease, long timeoutMillis) {}

    static CacheLeases of(CachePaths cache, State state) {
        Map<Long, List<Subscriber>> subscribers = new LinkedHashMap<>();
        List<CacheKeys> updating = new ArrayList<>(marksOf(cache, state));
        List<Target> all = List.of(new Target(cache.root(), Scope.PREFIX, Mode.EXCLUSIVE));
        for (Lease lease : state.locks().heldAgainst(cache.namespace(), all, Owner.NOBODY)) {
            for (Target target : lease.targets()) {
                if (!cache.equals(CachePaths.around(cache.namespace(), target.path()))) {
                    continue;
                }
                if (cache.sectionOf(target.path()).equals(CachePaths.UPDATES)) {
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

    private static List<CacheKeys> marksOf(CachePaths cache, State state) {
        AbsolutePath section;
        try {
            section = cache.resolve(CachePaths.MARKS);
        } catch (IllegalArgumentException noRoom) {
            return List.of();
        }
        List<CacheKeys> marks = new ArrayList<>();
        if (state.elements().get(cache.namespace(), section) != null) {
            Iterator<Elements.Placed> all = state.elements().below(cache.namespace(), section, false, section);
            for (int items = 0; all.hasNext() && items <= ITEMS_READ_MAX; ) {
                CacheKeys mark = CacheKeys.decode(all.next().element().value().buffer());
                items += Math.max(ITEMS_PER_MARK_MIN, mark.size());
                marks.add(items > ITEMS_READ_MAX ? CacheKeys.ALL : mark);
            }
        }
        return marks;
    }
}
