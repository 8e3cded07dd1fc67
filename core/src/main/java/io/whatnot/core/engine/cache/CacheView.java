package io.whatnot.core.engine.cache;

import io.whatnot.core.engine.cache.CacheHistory.Event;
import io.whatnot.core.engine.cache.Notices.Notice;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Right;
import io.whatnot.core.state.State;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.tree.Elements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The caches as the leader sees them: at one revision, and with the writes that it has proposed since. For one thread at a time. */
final class CacheView {
    /** The leader reads all marks again when one begins or ends. Beyond so many items, repeated ones included, they stand for all keys. */
    private static final int ITEMS_READ_MAX = 100_000;

    /** Finding a mark costs about as much as reading so many items. */
    private static final int ITEMS_PER_MARK_MIN = 10;

    final Notices notices;
    private final CacheHistory history;

    // Of the caches that have subscribers and were asked for, until they change.
    private final Map<CachePaths, Map<Long, List<Subscriber>>> subscribers = new HashMap<>();
    private final Map<CachePaths, CacheKeys> hidden = new HashMap<>();

    private State state;

    CacheView(CacheHistory history) {
        this.history = history;
        this.state = history.state();
        this.notices = new Notices(state.revision());
    }

    State state() {
        return state;
    }

    /** Returns whether the readers may hear of it now. */
    boolean announce(long session, Notice notice) {
        if (state.sessions().get(session) == null
                || notice.writes.stream().anyMatch(write -> refuse(session, Right.WRITE, write.cache()) != null)
                || !notices.add(notice, state.revision())) {
            return false;
        }
        notice.writes.stream().filter(write -> write.mark() != null).forEach(write -> hidden.remove(write.cache()));
        return true;
    }

    /**
     * Moves to a later state of the history. Returns the events on the way, and one for each mark whose notice has had no effect; null if
     * some are missing.
     */
    @Nullable
    List<Event> advanceTo(State next) {
        long before = state.revision();
        state = next;
        List<Notice> retracted = notices.settle(state.revision());
        List<Event> events = eventsAfter(before);
        if (events == null) {
            return null;
        }
        for (Notice notice : retracted) {
            notice.writes.forEach(write ->
                    events.add(new Event(Long.MAX_VALUE, write.cache(), CacheHistory.Kind.MARKS, CacheKeys.NONE)));
        }
        for (Event event : events) {
            if (event.kind() != CacheHistory.Kind.WRITTEN) {
                hidden.remove(event.cache());
            }
            if (event.kind() == CacheHistory.Kind.READERS) {
                subscribers.remove(event.cache());
            }
        }
        return events;
    }

    /** Call it if events were missed. */
    void forget() {
        subscribers.clear();
        hidden.clear();
    }

    /** Returns a new list; null if some are missing. */
    @Nullable
    List<Event> eventsAfter(long revision) {
        return revision == state.revision() ? new ArrayList<>(0) : history.between(revision, state.revision());
    }

    /** The history has all events after this revision. */
    long completeAfter() {
        return history.completeAfter();
    }

    /** By their sessions. */
    Map<Long, List<Subscriber>> subscribersOf(CachePaths cache) {
        Map<Long, List<Subscriber>> known = subscribers.get(cache);
        if (known == null) {
            known = Subscriber.allOf(cache, state);
            if (!known.isEmpty()) {
                subscribers.put(cache, known);
            }
        }
        return known;
    }

    /** What readers must neither serve nor store. */
    CacheKeys hiddenIn(CachePaths cache) {
        CacheKeys known = hidden.get(cache);
        if (known == null) {
            known = CacheKeys.union(marksOf(cache));
            if (!subscribersOf(cache).isEmpty()) {
                hidden.put(cache, known);
            }
        }
        return known;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<CacheKeys> marksOf(CachePaths cache) {
        Map<AbsolutePath, CacheKeys> proposed = notices.marksOf(cache);
        List<CacheKeys> marks = new ArrayList<>(proposed.values());
        AbsolutePath section;
        try {
            section = cache.resolve(CachePaths.MARKS);
        } catch (IllegalArgumentException noRoom) {
            return marks;
        }
        if (state.elements().get(cache.namespace(), section) != null) {
            Iterator<Elements.Placed> all = state.elements().below(cache.namespace(), section, false, section);
            int items = marks.stream().mapToInt(CacheKeys::size).sum();
            while (all.hasNext() && items <= ITEMS_READ_MAX) {
                Elements.Placed stored = all.next();
                if (!proposed.containsKey(stored.path())) {
                    CacheKeys mark = CacheKeys.decode(stored.element().value().buffer());
                    items += Math.max(ITEMS_PER_MARK_MIN, mark.size());
                    marks.add(mark);
                }
            }
            if (items > ITEMS_READ_MAX) {
                return List.of(CacheKeys.ALL);
            }
        }
        return marks;
    }

    /** Returns null if the session's user has the right at the cache. */
    Result.@Nullable Refused refuse(long session, Right right, CachePaths cache) {
        return state.access().isOn()
                ? AccessRules.refuse(state, session, right, cache.namespace(), cache.root())
                : null;
    }
}
