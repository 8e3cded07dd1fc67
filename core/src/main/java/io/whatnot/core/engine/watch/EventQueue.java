package io.whatnot.core.engine;

import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Brings events from the apply thread, which adds, to the watch hub, which takes. The apply thread only links them here: they are
 * encoded later, many at once. Bounded: when the hub can't keep up at all, events are given up, and the hub learns up to where.
 */
public final class EventQueue {
    /** Beyond this many events, watches that keep up are served from the history: it has less to do for each event. */
    public static final int LONG = 20_000;

    /** This many are encoded even if nobody watches. */
    private static final int BATCH = 1_000;

    /** About how much memory an event takes apart from its values. */
    private static final int EVENT_BYTES = 500;

    private static final long BATCH_BYTES = (long) BATCH * EVENT_BYTES;

    /** What the hub takes. */
    public sealed interface Item permits Entry, Gap {}

    /** What one entry of the log brought about, up to that revision. */
    public record Entry(
            long revision,
            List<WatchEvent> events,
            List<Applied.Dropped> dropped,
            List<Applied.AccessChange> accessChanges,
            long bytes)
            implements Item {}

    /** Events that the hub will never see: all up to a revision. */
    public static final class Gap implements Item {
        private static final long TAKEN = -1;
        private final AtomicLong upTo;

        private Gap(long upTo) {
            this.upTo = new AtomicLong(upTo);
        }

        private boolean extend(long revision) {
            long old = upTo.get();
            return old != TAKEN && upTo.compareAndSet(old, revision);
        }

        /** Up to where it reaches; it can't grow any more. */
        public long take() {
            return upTo.getAndSet(TAKEN);
        }
    }

    private final long bytesMax;
    private final Queue<Item> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    /** The last item, if that is a gap. */
    private @Nullable Gap last;

    public EventQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    // ---- by the apply thread

    /** Adds what an entry brought about, or makes a gap of it if there is no room. */
    public void add(Applied applied) {
        long size = 0;
        for (WatchEvent event : applied.events()) {
            size += EVENT_BYTES;
            size += event.value() == null ? 0 : event.value().size();
            size += event.previous() == null ? 0 : event.previous().size();
        }
        if (bytes.get() > bytesMax) {
            skipTo(applied.revision());
            return;
        }
        last = null;
        events.addAndGet(applied.events().size());
        bytes.addAndGet(size);
        items.add(new Entry(applied.revision(), applied.events(), applied.dropped(), applied.accessChanges(), size));
    }

    /** All events up to that revision are lost, as far as they are not in the queue. */
    public void skipTo(long revision) {
        if (last == null || !last.extend(revision)) {
            last = new Gap(revision);
            items.add(last);
        }
    }

    // ---- by any thread

    /** Whether there is enough for a turn of the hub even if nobody watches. */
    public boolean isWorthATurn() {
        return events.get() >= BATCH || bytes.get() >= BATCH_BYTES;
    }

    /** Whether the hub is far behind. */
    public boolean isLong() {
        return events.get() > LONG;
    }

    public boolean isEmpty() {
        return items.isEmpty();
    }

    // ---- by the hub

    /** Takes the oldest item, or null if there is none. */
    public @Nullable Item poll() {
        Item next = items.poll();
        if (next instanceof Entry entry) {
            events.addAndGet(-entry.events.size());
            bytes.addAndGet(-entry.bytes);
        }
        return next;
    }
}
