package io.whatnot.core.engine.cache;

import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Mode;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest changes of all coherent caches. Every node keeps them, so that readers miss nothing when it becomes the leader. */
public final class CacheHistory {
    static final long BYTES_MAX = 2 << 20;

    /** What an event means for a cache. */
    enum Kind {
        /** Readers must drop keys. */
        WRITTEN,
        /** A mark has begun or ended. */
        MARKS,
        /** A reader has come or gone, which the other readers need not know. */
        READERS
    }

    record Event(long revision, CachePaths cache, Kind kind, CacheKeys written) {
        long bytes() {
            return 200 + 2L * cache.root().length() + 8L * written.size();
        }
    }

    private final Deque<Event> events = new ArrayDeque<>();
    private long bytes;

    /** It has all events after this revision. */
    private long completeAfter;

    private volatile State state;

    public CacheHistory(State state) {
        this.state = state;
        this.completeAfter = state.revision();
    }

    /** The latest state whose events it has seen. */
    State state() {
        return state;
    }

    public synchronized void applied(Applied applied, State after) {
        if (after.epoch() != state.epoch()) {
            restored(after);
            return;
        }
        for (WatchEvent event : applied.events()) {
            CachePaths cache = CachePaths.around(event.namespace(), event.path());
            if (cache != null) {
                note(cache, event);
            }
        }
        state = after;
    }

    /** Goes on from a state whose events it has not seen. */
    public synchronized void restored(State after) {
        events.clear();
        bytes = 0;
        completeAfter = after.revision();
        state = after;
    }

    private void note(CachePaths cache, WatchEvent event) {
        long revision = event.revision().value();
        String section = cache.sectionOf(event.path());
        Target locked = event.target();
        if (locked == null && section.equals(CachePaths.MARKS)) {
            add(new Event(
                    revision, cache, Kind.MARKS, event.change() == Change.DELETED ? CacheKeys.NONE : writtenBy(event)));
        } else if (locked == null) {
            CacheKeys written = section.equals(CachePaths.WRITERS) ? writtenBy(event) : CacheKeys.NONE;
            if (written.size() > 0) {
                add(new Event(revision, cache, Kind.WRITTEN, written));
            }
        } else if (locked.mode() == Mode.SHARED) {
            add(new Event(revision, cache, Kind.READERS, CacheKeys.NONE));
        }
    }

    /** A writer whose element ends with its session may have changed any data. */
    private static CacheKeys writtenBy(WatchEvent event) {
        Value value = event.value();
        return switch (event.change()) {
            case ADDED, EDITED -> value == null ? CacheKeys.NONE : CacheKeys.decode(value.buffer());
            case DELETED -> event.cause() == Cause.REQUEST ? CacheKeys.NONE : CacheKeys.ALL;
            default -> CacheKeys.NONE;
        };
    }

    private void add(Event event) {
        events.addLast(event);
        bytes += event.bytes();
        while (bytes > BYTES_MAX) {
            Event oldest = events.removeFirst();
            bytes -= oldest.bytes();
            completeAfter = oldest.revision;
        }
    }

    /** The events after one revision and up to another, the latest first; null if it does not have them all. */
    synchronized @Nullable List<Event> between(long after, long upTo) {
        if (after < completeAfter || after > upTo) {
            return null;
        }
        List<Event> found = new ArrayList<>();
        for (Iterator<Event> each = events.descendingIterator(); each.hasNext(); ) {
            Event event = each.next();
            if (event.revision <= after) {
                break;
            }
            if (event.revision <= upTo) {
                found.add(event);
            }
        }
        return found;
    }

    synchronized long completeAfter() {
        return completeAfter;
    }
}
