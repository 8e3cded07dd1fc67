package io.whatnot.core.engine.watch;

import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.KeyRevision;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Passes events from the apply thread to the watch hub. The apply thread only queues references; the hub stores the
 * events later, in batches.
 *
 * <p>A full queue still takes a few events of each namespace, so only the busy namespaces lose theirs. When this reserve is used up
 * too, all events are dropped, and the hub learns the last dropped revision.
 */
final class EventQueue {
    /** The number of queued events at which the hub stores them even if no watch matches. */
    private static final int BATCH = 1_000;

    /** About how much memory an event takes apart from its values. */
    private static final int EVENT_BYTES = 500;

    private static final long BATCH_BYTES = (long) BATCH * EVENT_BYTES;

    private static final long SHORT_BYTES = 8L * EVENT_BYTES;

    /** A namespace can take one in so many parts of what is left of the reserve. */
    private static final int RESERVE_PARTS = 16;

    /** About how much memory it takes to report that a namespace has lost events. */
    private static final int LOSS_BYTES = 100;

    /** An item in the queue. */
    sealed interface Item permits Entry, Gap {}

    /**
     * The effects of one log entry, up to {@code revision}.
     *
     * @param lost the namespaces whose events were dropped
     */
    record Entry(
            long revision,
            List<WatchEvent> events,
            List<KeyRevision> keys,
            List<Applied.Dropped> dropped,
            List<Applied.AccessChange> accessChanges,
            Set<String> lost,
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

    /** What each namespace has added since the queue became full. */
    private final Map<String, Long> inReserve = new HashMap<>();

    private long reserveLeft;

    /** Creates a queue that is full at {@code bytesMax}, and has half as much in reserve. */
    EventQueue(long bytesMax) {
        this.bytesMax = bytesMax;
        this.reserveLeft = bytesMax / 2;
    }

    // ---- by the apply thread

    /** Adds the effects of an entry, as far as there is room. */
    void add(Applied applied) {
        List<KeyRevision> keys = applied.keyRevisions().isEmpty()
                ? List.of()
                : applied.keyRevisions().stream().map(KeyRevision::forPaths).toList();
        if (bytes.get() <= bytesMax) {
            if (reserveLeft < bytesMax / 2) {
                reserveLeft = bytesMax / 2;
                inReserve.clear();
            }
            add(applied, applied.events(), keys, Set.of());
        } else if (reserveLeft > 0) {
            Set<String> lost = exceedingTheirShare(applied.events(), keys);
            reserveLeft -= EVENT_BYTES;
            reserveLeft -= add(
                    applied,
                    applied.events().stream()
                            .filter(event -> !lost.contains(event.namespace()))
                            .toList(),
                    keys.stream()
                            .filter(each -> !lost.contains(each.namespace()))
                            .toList(),
                    lost);
        } else {
            skipTo(applied.revision());
        }
    }

    private Set<String> exceedingTheirShare(List<WatchEvent> added, List<KeyRevision> keys) {
        Map<String, Long> sizes = new LinkedHashMap<>();
        added.forEach(event -> sizes.merge(event.namespace(), bytes(event), Long::sum));
        keys.forEach(each -> sizes.merge(each.namespace(), each.bytes(), Long::sum));
        Set<String> exceeding = new LinkedHashSet<>();
        long left = reserveLeft;
        for (Map.Entry<String, Long> size : sizes.entrySet()) {
            if (inReserve.merge(size.getKey(), size.getValue(), Long::sum) > left / RESERVE_PARTS) {
                exceeding.add(size.getKey());
            } else {
                left -= size.getValue();
            }
        }
        return exceeding;
    }

    /** Returns the size of the new entry. */
    private long add(Applied applied, List<WatchEvent> added, List<KeyRevision> keys, Set<String> lost) {
        long size = (long) LOSS_BYTES * lost.size();
        for (WatchEvent event : added) {
            size += bytes(event);
        }
        for (KeyRevision each : keys) {
            size += each.bytes();
        }
        last = null;
        Entry entry =
                new Entry(applied.revision(), added, keys, applied.dropped(), applied.accessChanges(), lost, size);
        events.addAndGet(entry.count());
        bytes.addAndGet(size);
        items.add(entry);
        return size;
    }

    private static long bytes(WatchEvent event) {
        return (long) EVENT_BYTES + event.path().length() + SharedEvent.valueBytes(event);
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
