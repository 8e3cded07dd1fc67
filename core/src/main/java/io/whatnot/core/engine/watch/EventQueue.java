package io.whatnot.core.engine.watch;

import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.KeyRevision;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Passes events from the apply thread to the watch hub. The apply thread only queues references; the hub stores the
 * events later, in batches. When the queue is full, events are dropped and the hub learns the last dropped revision.
 */
final class EventQueue {
    /** Above this many queued events, live watches are served from the history, which costs less per event. */
    static final int LONG = 20_000;

    /** The number of queued events at which the hub stores them even if no watch matches. */
    private static final int BATCH = 1_000;

    /** About how much memory an event takes apart from its values. */
    private static final int EVENT_BYTES = 500;

    private static final long BATCH_BYTES = (long) BATCH * EVENT_BYTES;

    private static final long SHORT_BYTES = 8L * EVENT_BYTES;

    /** An item in the queue. */
    sealed interface Item permits Entry, Gap {}

    /** The effects of one log entry, up to {@code revision}. */
    record Entry(
            long revision,
            List<WatchEvent> events,
            List<KeyRevision> keys,
            List<Applied.Dropped> dropped,
            List<Applied.AccessChange> accessChanges,
            long bytes)
            implements Item {
        private int count() {
            return events.size() + keys.size();
        }
    }

    /** Marks dropped events, up to a revision. */
    static final class Gap implements Item {
        private static final long TAKEN = -1;
        private final AtomicLong upTo;

        private Gap(long upTo) {
            this.upTo = new AtomicLong(upTo);
        }

        private boolean extend(long revision) {
            long old = upTo.get();
            return old != TAKEN && upTo.compareAndSet(old, revision);
        }

        /** Returns the last revision of the gap. The gap cannot be extended afterwards. */
        long take() {
            return upTo.getAndSet(TAKEN);
        }
    }

    private final long bytesMax;
    private final Queue<Item> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    /** The last item, if that is a gap. */
    private @Nullable Gap last;

    EventQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    // ---- by the apply thread

    /** Adds the effects of an entry, or a gap if the queue is full. */
    void add(Applied applied) {
        long size = 0;
        for (WatchEvent event : applied.events()) {
            size += EVENT_BYTES;
            size += event.value() == null ? 0 : event.value().size();
            size += event.previous() == null ? 0 : event.previous().size();
        }
        List<KeyRevision> keyRevisions = applied.keyRevisions().isEmpty()
                ? List.of()
                : applied.keyRevisions().stream().map(KeyRevision::forPaths).toList();
        for (KeyRevision keys : keyRevisions) {
            size += keys.bytes();
        }
        if (bytes.get() > bytesMax) {
            skipTo(applied.revision());
            return;
        }
        last = null;
        Entry entry = new Entry(
                applied.revision(), applied.events(), keyRevisions, applied.dropped(), applied.accessChanges(), size);
        events.addAndGet(entry.count());
        bytes.addAndGet(size);
        items.add(entry);
    }

    /** Marks all events up to {@code revision} as lost, except those already queued. */
    void skipTo(long revision) {
        if (last == null || !last.extend(revision)) {
            last = new Gap(revision);
            items.add(last);
        }
    }

    // ---- by any thread

    /** Whether enough events are queued to wake the hub even if no watch matches. */
    boolean isWorthATurn() {
        return events.get() >= BATCH || bytes.get() >= BATCH_BYTES;
    }

    /** Whether there are only a few small events. */
    boolean isShort() {
        return bytes.get() <= SHORT_BYTES;
    }

    /** Whether the hub is far behind. */
    boolean isLong() {
        return events.get() > LONG;
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    // ---- by the hub

    /** Takes the oldest item, or null if there is none. */
    @Nullable
    Item poll() {
        Item next = items.poll();
        if (next instanceof Entry entry) {
            events.addAndGet(-entry.count());
            bytes.addAndGet(-entry.bytes);
        }
        return next;
    }
}
