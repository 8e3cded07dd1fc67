package io.whatnot.core.engine.keys;

import io.whatnot.core.model.KeyChange;
import io.whatnot.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes states and their changes from the apply thread to the hub. The history alone would not do: it may drop a
 * change before the hub has seen it, even in the entry that made it, and all watches would end. The feed is bounded.
 * What it lacks, as after a snapshot, the hub reads from the history.
 */
final class KeyFeed {
    /**
     * The newest state.
     *
     * @param lastChange no key has changed after this revision
     */
    record View(State state, long lastChange) {}

    /** The changes of an entry. No key has changed between {@code lastChangeBefore} and the first of them. */
    private record Entry(long lastChangeBefore, long revision, List<KeyChange> changes, long bytes) {}

    private final long bytesMax;
    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicReference<@Nullable View> newest = new AtomicReference<>();

    KeyFeed(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    // ---- by the apply thread

    /** Adds the changes that have led to a state. The latest entry fits whatever its size, if the hub keeps up. */
    void add(State state, List<KeyChange> changes) {
        View before = newest.get();
        if (before == null || (!changes.isEmpty() && bytes.get() > bytesMax)) {
            skipTo(state);
        } else if (changes.isEmpty()) {
            newest.set(new View(state, before.lastChange));
        } else {
            long size = 0;
            for (KeyChange change : changes) {
                size += ChangeBatch.bytes(change, true);
            }
            bytes.addAndGet(size);
            entries.add(new Entry(before.lastChange, state.revision(), changes, size));
            newest.set(new View(state, state.revision()));
        }
    }

    /** Moves on to a state without its changes. */
    void skipTo(State state) {
        newest.set(new View(state, state.revision()));
    }

    // ---- by the hub

    /** The newest state; {@code current} if the apply thread has reported none. */
    View view(State current) {
        View view = newest.get();
        if (view == null) {
            newest.compareAndSet(null, new View(current, current.revision()));
            return view(current);
        }
        return view;
    }

    /** Takes the next changes after a revision, at most up to the view. Null if the feed lacks them. */
    @Nullable
    ChangeBatch take(long after, View view) {
        dropUpTo(after);
        List<SharedChange> taken = new ArrayList<>();
        long reached = after;
        for (Entry next = entries.peek();
                next != null
                        && next.lastChangeBefore <= reached
                        && next.revision <= view.state.revision()
                        && taken.size() < ChangeBatch.CHANGES;
                next = entries.peek()) {
            for (KeyChange change : next.changes) {
                if (change.revision() > after) {
                    taken.add(new SharedChange(change));
                }
            }
            reached = next.revision;
            dropUpTo(reached);
        }
        if (view.lastChange <= reached) {
            return new ChangeBatch(after, view.state.revision(), taken);
        }
        return reached == after ? null : new ChangeBatch(after, reached, taken);
    }

    void dropUpTo(long revision) {
        for (Entry next = entries.peek(); next != null && next.revision <= revision; next = entries.peek()) {
            bytes.addAndGet(-entries.remove().bytes);
        }
    }
}
