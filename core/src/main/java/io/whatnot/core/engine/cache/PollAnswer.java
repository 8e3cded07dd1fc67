package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.Lease;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes the answer to one poll. */
final class PollAnswer {
    /** Bounds the size of an answer. Further caches are emptied. */
    private static final int ITEMS_MAX = 50_000;

    private final CacheView view;
    private final State state;
    private final long session;
    private final Map<Long, Result.CacheChange> byLease = new LinkedHashMap<>();
    private int items;

    private PollAnswer(CacheView view, long session) {
        this.view = view;
        this.state = view.state();
        this.session = session;
    }

    /** What readers must hear of these events. A cache in which only a mark has ended has no keys. */
    @SuppressWarnings("MixedMutabilityReturnType")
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

    /** Events that make an answer name the hidden keys of all the session's caches. */
    static List<Event> allMarks(State state, long session) {
        List<Event> events = new ArrayList<>();
        for (Lease lease : state.locks().leasesOf(session)) {
            CachePaths cache = cacheOf(lease);
            if (cache != null) {
                events.add(new Event(state.revision(), cache, CacheHistory.Kind.MARKS, CacheKeys.NONE));
            }
        }
        return events;
    }

    private static @Nullable CachePaths cacheOf(@Nullable Lease lease) {
        return lease == null
                ? null
                : CachePaths.around(lease.namespace(), lease.targets().get(0).path());
    }

    /** The news of the session's subscriptions, and all that those which join have missed. */
    static Result of(CacheView view, long session, Map<CachePaths, CacheKeys> news, List<V1.JoinCache> joins) {
        PollAnswer answer = new PollAnswer(view, session);
        if (!joins.isEmpty() && !answer.addJoins(joins)) {
            return new Result.Refused(
                    ErrorCode.UNAVAILABLE, "the leader does not know the lease of a subscription to a cache");
        }
        news.forEach((cache, written) -> {
            for (Subscriber subscriber : view.subscribersOf(cache).getOrDefault(session, List.of())) {
                answer.addIfAbsent(subscriber.lease().sequence(), cache, written);
            }
        });
        return new Result.CacheChanges(
                answer.state.revision(),
                answer.state.timeMillis(),
                view.notices.last(),
                List.copyOf(answer.byLease.values()));
    }

    /** Reads the history only once, because thousands of caches can join together. Returns false if a lease is unknown. */
    private boolean addJoins(List<V1.JoinCache> joins) {
        long completeAfter = Math.max(1, view.completeAfter());
        long from = joins.stream()
                .mapToLong(V1.JoinCache::getAfter)
                .filter(after -> after >= completeAfter)
                .reduce(state.revision(), Math::min);
        List<Event> events = view.eventsAfter(from);
        Map<CachePaths, List<Event>> byCache = Map.of();
        if (events != null) {
            events.addAll(view.notices.pendingAfter(0));
            byCache = events.stream().collect(Collectors.groupingBy(Event::cache));
        }
        Set<CachePaths> joined = new HashSet<>();
        for (V1.JoinCache join : joins) {
            CachePaths cache = cacheOf(state.locks().lease(new LeaseId(session, join.getLease())));
            if (cache == null) {
                return false;
            }
            boolean isKnown = joined.add(cache)
                    && events != null
                    && join.getAfter() >= from
                    && join.getAfter() <= state.revision();
            CacheKeys missed =
                    isKnown ? writtenAfter(join.getAfter(), byCache.getOrDefault(cache, List.of())) : CacheKeys.ALL;
            addIfAbsent(join.getLease(), cache, missed);
        }
        return true;
    }

    private static CacheKeys writtenAfter(long revision, List<Event> events) {
        return CacheKeys.union(events.stream()
                .filter(event -> event.revision() > revision)
                .map(Event::written)
                .toList());
    }

    private void addIfAbsent(long lease, CachePaths cache, CacheKeys written) {
        Result.Refused denied = view.refuse(session, Right.WATCH, cache);
        byLease.putIfAbsent(
                lease,
                denied != null
                        ? new Result.CacheChange(lease, CacheKeys.ALL, CacheKeys.NONE, denied.message())
                        : new Result.CacheChange(lease, bounded(written), bounded(view.hiddenIn(cache)), ""));
    }

    private CacheKeys bounded(CacheKeys keys) {
        items += keys.size();
        return items > ITEMS_MAX && keys.size() > 1 ? CacheKeys.ALL : keys;
    }
}
