package io.whatnot.client.internal.watch;

import io.whatnot.client.EventMultiplexer.WhenFull;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A bounded queue of a subscriber's events, in revision order. Not thread-safe. */
final class EventQueue {
    /** With {@code KEEP_NEWEST}, an event replaces the queued event that has the same key. */
    private record Key(AbsolutePath path, boolean ofElement) {}

    final int capacity;
    final WhenFull whenFull;
    private final Map<Object, WatchEvent> events = new LinkedHashMap<>();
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
            Object key = whenFull == WhenFull.KEEP_NEWEST ? key(event) : new Object();
            events.remove(key);
            events.put(key, event);
        }
        while (events.size() > capacity && !oldest().equals(at)) {
            if (whenFull != WhenFull.DROP_OLDEST) {
                events.clear();
                return false;
            }
            dropped += takeOldest().size();
        }
        return true;
    }

    private static Key key(WatchEvent event) {
        return switch (event.change()) {
            case ADDED, EDITED, DELETED, PRUNED -> new Key(event.path(), true);
            case LOCKED, UNLOCKED, CLAIMED, RELEASED, GAP -> new Key(event.path(), false);
        };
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
        dropped = 0;
    }
}
