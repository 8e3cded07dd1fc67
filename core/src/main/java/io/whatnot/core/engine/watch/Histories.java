package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.KeyRevision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The histories of all namespaces on this node. Each has its own limits, so a busy namespace does not evict the events
 * of another. If the total limit is exceeded, the largest history shrinks. Not thread-safe.
 */
public final class Histories {
    /** The event and byte limits per namespace, and the byte limit for all namespaces together. */
    public record Bounds(int eventsMax, long bytesMax, long totalBytesMax) {
        public static final Bounds DEFAULT = of(HeapBudget.own());

        static Bounds of(HeapBudget heap) {
            return new Bounds(100_000, Math.min(32L << 20, heap.historyBytes()), heap.historyBytes());
        }

        public Bounds withEvents(int max) {
            return new Bounds(max, bytesMax, totalBytesMax);
        }
    }

    /** The changes in one namespace at one revision. */
    record Dispatch(String namespace, Changes changes) {}

    private record Size(long bytes, String namespace) {}

    /** The most namespaces that are remembered after they were dropped. */
    private static final int DROPPED_MAX = 1_000;

    private final Bounds bounds;
    private final Map<String, EventHistory> histories = new HashMap<>();
    /** The sizes of the histories that take memory. They change only with a chunk, and not with each event. */
    private final NavigableSet<Size> sizes =
            new TreeSet<>(Comparator.comparingLong(Size::bytes).thenComparing(Size::namespace));

    /** The dropped namespaces, oldest first. */
    private final Set<String> dropped = new LinkedHashSet<>();

    private final RecentKeyRevisions keys;

    private long bytes;
    /** The floor for namespaces without a history. */
    private long floor;

    public Histories(Bounds bounds) {
        this.bounds = bounds;
        this.keys = new RecentKeyRevisions(bounds.eventsMax, bounds.bytesMax);
    }

    /** Discards all histories. Events up to {@code revision} are no longer available. */
    void restart(long revision) {
        floor = revision;
        histories.clear();
        sizes.clear();
        dropped.clear();
        keys.clear();
        bytes = 0;
    }

    /** Adds the effects of an entry, and returns them in order, grouped by revision and namespace. */
    public List<Dispatch> add(List<WatchEvent> events, List<Applied.Dropped> drops) {
        List<Dispatch> added = byRevision(events);
        drops.forEach(drop -> markDropped(added, drop));
        for (Dispatch dispatch : added) {
            EventHistory history = historyOf(dispatch.namespace);
            long before = history.bytes();
            history.add(dispatch.changes);
            resized(dispatch.namespace, before, history.bytes());
            if (dispatch.changes.dropped()) {
                dropped.add(dispatch.namespace);
            } else if (!dropped.isEmpty()) {
                dropped.remove(dispatch.namespace);
            }
        }
        while (bytes > bounds.totalBytesMax) {
            shrinkLargest();
        }
        if (dropped.size() > DROPPED_MAX) {
            forgetFirstDropped();
        }
        return added;
    }

    /** Adds changes of keys. A watch can't resume before a revision that is too large, or that was discarded. */
    void addKeys(KeyRevision added) {
        if (added.isTooLarge()) {
            skipTo(added.namespace(), added.revision());
            return;
        }
        keys.add(added);
        for (KeyRevision gone = keys.removeExcess(); gone != null; gone = keys.removeExcess()) {
            if (gone.revision() > floor(gone.namespace())) {
                skipTo(gone.namespace(), gone.revision());
            }
        }
    }

    /** Records that events of a namespace up to this revision are missing. */
    void skipTo(String namespace, long revision) {
        historyOf(namespace).raiseFloor(revision);
    }

    private void resized(String namespace, long before, long after) {
        if (before != after) {
            bytes += after - before;
            sizes.remove(new Size(before, namespace));
            if (after > 0) {
                sizes.add(new Size(after, namespace));
            }
        }
    }

    private EventHistory historyOf(String namespace) {
        return histories.computeIfAbsent(namespace, n -> new EventHistory(n, floor, bounds.eventsMax, bounds.bytesMax));
    }

    private static List<Dispatch> byRevision(List<WatchEvent> events) {
        List<Dispatch> added = new ArrayList<>(events.size());
        int from = 0;
        while (from < events.size()) {
            long revision = events.get(from).revision().value();
            if (from + 1 == events.size() || events.get(from + 1).revision().value() != revision) { // nearly always
                WatchEvent only = events.get(from++);
                added.add(new Dispatch(only.namespace(), new Changes(revision, List.of(new SharedEvent(only)), false)));
                continue;
            }
            Map<String, List<SharedEvent>> byNamespace = new LinkedHashMap<>();
            for (; from < events.size() && events.get(from).revision().value() == revision; from++) {
                WatchEvent event = events.get(from);
                byNamespace
                        .computeIfAbsent(event.namespace(), n -> new ArrayList<>(1))
                        .add(new SharedEvent(event));
            }
            byNamespace.forEach(
                    (namespace, group) -> added.add(new Dispatch(namespace, new Changes(revision, group, false))));
        }
        return added;
    }

    /** Marks the drop in the dispatch of its revision and namespace, or adds a dispatch without events. */
    private static void markDropped(List<Dispatch> added, Applied.Dropped drop) {
        int at = 0;
        while (at < added.size() && added.get(at).changes.revision() < drop.revision()) {
            at++;
        }
        for (int i = at; i < added.size() && added.get(i).changes.revision() == drop.revision(); i++) {
            if (added.get(i).namespace.equals(drop.namespace())) {
                List<SharedEvent> events = added.get(i).changes.events();
                added.set(i, new Dispatch(drop.namespace(), new Changes(drop.revision(), events, true)));
                return;
            }
        }
        added.add(at, new Dispatch(drop.namespace(), new Changes(drop.revision(), List.of(), true)));
    }

    private void shrinkLargest() {
        Size largest = sizes.last();
        EventHistory history = historyOf(largest.namespace);
        history.shrink();
        resized(largest.namespace, largest.bytes, history.bytes());
    }

    private void forgetFirstDropped() {
        String first = dropped.iterator().next();
        dropped.remove(first);
        EventHistory history = histories.remove(first);
        if (history != null) {
            resized(first, history.bytes(), 0);
            while (history.shrink()) {
                // until its floor is the last revision it had
            }
            floor = Math.max(floor, history.floor());
        }
    }

    /** The memory usage of all histories, in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Reads the changes of a namespace after a revision. The reader is valid only until the next addition. */
    HistoryReader after(String namespace, long revision) {
        EventHistory history = histories.get(namespace);
        return new HistoryReader(history == null ? null : history.after(revision), keys.after(namespace, revision));
    }

    /** The oldest revision after which a watch can resume. */
    public long floor(String namespace) {
        EventHistory history = histories.get(namespace);
        return history == null ? floor : history.floor();
    }
}
