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

/** The events that wait for a subscriber, up to a limit, in the order of revisions. Not safe for several threads. */
final class EventQueue {
    /** What an event replaces where only the newest is kept. */
    private record Key(AbsolutePath path, boolean ofElement) {}

    private final int capacity;
    private final WhenFull whenFull;
    private final Map<Object, WatchEvent> events = new LinkedHashMap<>();
    private long dropped;
    private Revision lastDropped = Revision.NONE;

    EventQueue(int capacity, WhenFull whenFull) {
        this.capacity = capacity;
        this.whenFull = whenFull;
    }

    /**
     * Adds all events of a revision, which is newer than the others.
     *
     * @return false if there are too many, and the subscriber can't do without some of them; then none is left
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
            lastDropped = oldest();
            dropped += takeOldest().size();
        }
        return true;
    }

    private static Key key(WatchEvent event) {
        return switch (event.change()) {
            case ADDED, EDITED, DELETED, PRUNED -> new Key(event.path(), true);
            case LOCKED, UNLOCKED, CLAIMED, RELEASED -> new Key(event.path(), false);
        };
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /** The first revision that waits. */
    Revision oldest() {
        return events.values().iterator().next().revision();
    }

    /** The events of the first revision. */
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

    /** How many events were dropped since this was asked last. */
    long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    /** The subscriber is told the state at that revision, and so misses nothing before. */
    void forgetUpTo(Revision at) {
        events.values().removeIf(event -> event.revision().compareTo(at) <= 0);
        if (lastDropped.compareTo(at) <= 0) {
            dropped = 0;
        }
    }
}
