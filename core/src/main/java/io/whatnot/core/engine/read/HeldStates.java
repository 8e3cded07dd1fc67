package io.whatnot.core.engine.read;

import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Old states that are kept for a while, so that all pages of a listing show the same revision.
 * At most 64 are held, each for at most a minute, because an old state keeps replaced values in memory.
 */
public final class HeldStates {
    static final int HELD_MAX = 64;
    public static final long HELD_MILLIS = 60_000;

    private record View(State state, long untilNanos) {}

    private final Scheduler scheduler;
    private final Map<Long, View> views = new LinkedHashMap<>();
    private long held;

    public HeldStates(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Holds a state and returns its id. If there are too many, the oldest is released. */
    public synchronized long hold(State state) {
        dropExpired();
        if (views.size() == HELD_MAX) {
            Iterator<Long> oldest = views.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        long id = name(state.revision(), ++held);
        views.put(id, new View(state, scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(HELD_MILLIS)));
        return id;
    }

    /**
     * Computes an id that does not name a different state on another node, or on this node before a restart. A client
     * may ask any node for the next page. Revisions are spread by the golden ratio (Knuth's multiplicative hashing).
     */
    private static long name(long revision, long number) {
        return Math.max(1, (revision * 0x9E3779B97F4A7C15L ^ number) & Long.MAX_VALUE);
    }

    /** The state with this id, or null if it is no longer held. */
    public synchronized @Nullable State get(long id) {
        dropExpired();
        View view = views.get(id);
        return view == null ? null : view.state;
    }

    /** Releases a state. */
    public synchronized void release(long id) {
        views.remove(id);
    }

    private void dropExpired() {
        long now = scheduler.nanoTime();
        views.values().removeIf(view -> view.untilNanos - now <= 0);
    }
}
