package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A bounded queue of a subscriber's events, in revision order. Not thread-safe. */
final class EventQueue {
    /** Pairs the end of a lease with its grant. Nested leases are equal. */
    private record Held(@Nullable Token token, @Nullable Target target) {
        Held(WatchEvent event) {
            this(event.token(), event.target());
        }
    }

    final int capacity;
    final WhenFull whenFull;
    private final SequencedMap<Object, WatchEvent> events = new LinkedHashMap<>();

    /** With {@code KEEP_NEWEST}, the keys of the queued grants, oldest first. */
    private final Map<Held, Deque<Object>> grants = new HashMap<>();

    private long dropped;

    EventQueue(int capacity, WhenFull whenFull) {
        this.capacity = capacity;
        this.whenFull = whenFull;
    }

    /**
     * Adds all events of a revision that is newer than the queued revisions.
     *
     * @return false if the queue overflows and the policy does not allow dropping events; the queue is then cleared
     */
    boolean add(Revision at, List<WatchEvent> all) {
        for (WatchEvent event : all) {
            if (whenFull == WhenFull.KEEP_NEWEST) {
                addNewest(event);
            } else {
                events.put(new Object(), event);
            }
        }
        while (events.size() > capacity && !oldest().equals(at)) {
            if (whenFull != WhenFull.DROP_OLDEST) {
                clear();
                return false;
            }
            dropped += takeOldest().size();
        }
        return true;
    }

    /** A change replaces the queued one of its element, and the end of a lease cancels its queued grant. */
    private void addNewest(WatchEvent event) {
        switch (event.change()) {
            case ADDED, EDITED, DELETED, PRUNED -> events.putLast(event.path(), event);
            case LOCKED, CLAIMED -> {
                Object key = new Object();
                grants.computeIfAbsent(new Held(event), _ -> new ArrayDeque<>(1))
                        .add(key);
                events.put(key, event);
            }
            case UNLOCKED, RELEASED, GAP -> {
                Object grant = takeGrant(event, Deque::removeLast);
                if (grant != null) {
                    events.remove(grant);
                } else {
                    events.put(new Object(), event);
                }
            }
        }
    }

    private @Nullable Object takeGrant(WatchEvent event, Function<Deque<Object>, Object> which) {
        Deque<Object> queued = grants.get(new Held(event));
        if (queued != null && queued.size() == 1) {
            grants.remove(new Held(event));
        }
        return queued == null ? null : which.apply(queued);
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /** Returns the oldest queued revision. */
    Revision oldest() {
        return events.values().iterator().next().revision();
    }

    /** Removes and returns the events of the oldest revision. */
    List<WatchEvent> takeOldest() {
        Revision at = oldest();
        List<WatchEvent> taken = new ArrayList<>();
        for (Iterator<WatchEvent> it = events.values().iterator(); it.hasNext(); ) {
            WatchEvent event = it.next();
            if (!event.revision().equals(at)) {
                break;
            }
            taken.add(event);
            it.remove();
            if (event.change() == Change.LOCKED || event.change() == Change.CLAIMED) {
                takeGrant(event, Deque::removeFirst);
            }
        }
        return taken;
    }

    /** Returns the number of events dropped since the last call. */
    long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    void clear() {
        events.clear();
        grants.clear();
        dropped = 0;
    }
}
