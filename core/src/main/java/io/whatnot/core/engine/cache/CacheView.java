package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.engine.cache.CacheLeases.Subscriber;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.rules.AccessRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The caches at one revision, as the leader sees them. It makes the answers to polls. For one thread at a time. */
final class CacheView {
    /** Bounds the size of an answer. Further caches are emptied. */
    private static final int ANSWER_ITEMS_MAX = 50_000;

    private final CacheHistory history;

    /** Those that have subscribers and were asked for. Each event of a lease or a mark removes its cache. */
    private final Map<CachePaths, CacheLeases> leases = new HashMap<>();

    private State state;

    CacheView(CacheHistory history) {
        this.history = history;
        this.state = history.state();
    }

    State state() {
        return state;
    }

    /** Moves to a later state of the history. Returns the events on the way; null if some are missing, and the leases must be forgotten. */
    @Nullable
    List<Event> advanceTo(State next) {
        long before = state.revision();
        state = next;
        List<Event> events = eventsAfter(before);
        if (events == null) {
            return null;
        }
        for (Event event : events) {
            if (event.kind() != CacheHistory.Kind.WRITTEN) {
                leases.remove(event.cache());
            }
        }
        return events;
    }

    /** Returns null if some are missing. */
    @Nullable
    List<Event> eventsAfter(long revision) {
        return revision == state.revision() ? List.of() : history.between(revision, state.revision());
    }

    void forgetLeases() {
        leases.clear();
    }

    CacheLeases leasesOf(CachePaths cache) {
        CacheLeases known = leases.get(cache);
        if (known == null) {
            known = CacheLeases.of(cache, state);
            if (!known.subscribers().isEmpty()) {
                leases.put(cache, known);
            }
        }
        return known;
    }

    /** Returns null if the session's user has the right at the cache. */
    Result.@Nullable Refused refuse(long session, Right right, CachePaths cache) {
        return state.access().isOn()
                ? AccessRules.refuse(state, session, right, cache.namespace(), cache.root())
                : null;
    }

    /** What readers must hear of these events. A cache in which only an update has begun or ended has no keys. */
    static Map<CachePaths, CacheKeys> newsIn(List<Event> events) {
        if (events.isEmpty()) {
            return Map.of();
        }
        Map<CachePaths, List<CacheKeys>> parts = new LinkedHashMap<>();
        for (Event event : events) {
            if (event.kind() != CacheHistory.Kind.READERS) {
                parts.computeIfAbsent(event.cache(), cache -> new ArrayList<>()).add(event.written());
            }
        }
        Map<CachePaths, CacheKeys> news = new LinkedHashMap<>();
        parts.forEach((cache, keys) -> news.put(cache, CacheKeys.union(keys)));
        return news;
    }

    /** The answer for a session: the news of its subscriptions, and all that those which join have missed. */
    Result changes(long session, Map<CachePaths, CacheKeys> news, List<V1.JoinCache> joins) {
        Changes changes = new Changes(session);
        if (!joins.isEmpty() && !addJoins(changes, joins)) {
            return new Result.Refused(
                    ErrorCode.UNAVAILABLE, "the leader does not know the lease of a subscription to a cache");
        }
        news.forEach((cache, written) -> {
            for (Subscriber subscriber : leasesOf(cache).subscribers().getOrDefault(session, List.of())) {
                changes.addIfAbsent(subscriber.lease().sequence(), cache, written);
            }
        });
        return new Result.CacheChanges(state.revision(), state.timeMillis(), List.copyOf(changes.byLease.values()));
    }

    /** Reads the history only once, because thousands of caches can join together. Returns false if a lease is unknown. */
    private boolean addJoins(Changes changes, List<V1.JoinCache> joins) {
        long completeAfter = Math.max(1, history.completeAfter());
        long from = joins.stream()
                .mapToLong(V1.JoinCache::getAfter)
                .filter(after -> after >= completeAfter)
                .reduce(state.revision(), Math::min);
        List<Event> events = eventsAfter(from);
        Map<CachePaths, List<Event>> byCache =
                events == null ? Map.of() : events.stream().collect(Collectors.groupingBy(Event::cache));
        Set<CachePaths> joined = new HashSet<>();
        for (V1.JoinCache join : joins) {
            Lease lease = state.locks().lease(new LeaseId(changes.session, join.getLease()));
            CachePaths cache = lease == null
                    ? null
                    : CachePaths.around(
                            lease.namespace(), lease.targets().get(0).path());
            if (cache == null) {
                return false;
            }
            boolean isKnown = joined.add(cache)
                    && events != null
                    && join.getAfter() >= from
                    && join.getAfter() <= state.revision();
            CacheKeys missed =
                    isKnown ? writtenAfter(join.getAfter(), byCache.getOrDefault(cache, List.of())) : CacheKeys.ALL;
            changes.addIfAbsent(join.getLease(), cache, missed);
        }
        return true;
    }

    private static CacheKeys writtenAfter(long revision, List<Event> events) {
        return CacheKeys.union(events.stream()
                .filter(event -> event.revision() > revision)
                .map(Event::written)
                .toList());
    }

    /** An answer while it is made. */
    private final class Changes {
        final long session;
        final Map<Long, Result.CacheChange> byLease = new LinkedHashMap<>();
        private int items;

        Changes(long session) {
            this.session = session;
        }

        void addIfAbsent(long lease, CachePaths cache, CacheKeys written) {
            Result.Refused denied = refuse(session, Right.WATCH, cache);
            byLease.putIfAbsent(
                    lease,
                    denied != null
                            ? new Result.CacheChange(lease, CacheKeys.ALL, CacheKeys.NONE, denied.message())
                            : new Result.CacheChange(
                                    lease,
                                    bounded(written),
                                    bounded(leasesOf(cache).updating()),
                                    ""));
        }

        private CacheKeys bounded(CacheKeys keys) {
            items += keys.size();
            return items > ANSWER_ITEMS_MAX && keys.size() > 1 ? CacheKeys.ALL : keys;
        }
    }
}
