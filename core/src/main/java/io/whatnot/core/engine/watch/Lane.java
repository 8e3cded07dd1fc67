package io.whatnot.core.engine.watch;

import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * The watches of one connection in one namespace that are behind and have credit. Lanes take turns; see {@link Rota}.
 *
 * <p>A lane reads the history in passes, as an elevator serves floors. A pass begins at the cursor of one watch, and takes the others
 * along when it reaches theirs. So each revision is read once for all of them. A watch that arrives behind the pass waits for the next.
 */
final class Lane {
    final WatchConnection connection;
    final String namespace;

    /** The watches that still need their initial state, in the order of their turns. */
    final SequencedSet<Watch> loading = new LinkedHashSet<>();

    /** The watches of the current pass. */
    final WatchIndex reading = new WatchIndex();

    /** The pass has sent all events up to this revision. */
    long position;

    /** The watches that wait for a pass, by their cursors. */
    private final NavigableMap<Long, Set<Watch>> waiting = new TreeMap<>();

    Lane(WatchConnection connection, String namespace) {
        this.connection = connection;
        this.namespace = namespace;
    }

    /** Adds a watch. Its cursor must not change while it waits. */
    void add(Watch watch) {
        if (watch.initial != null) {
            loading.add(watch);
        } else {
            waiting.computeIfAbsent(watch.cursor, _ -> LinkedHashSet.newLinkedHashSet(1))
                    .add(watch);
        }
    }

    void remove(Watch watch) {
        if (!loading.remove(watch) && !reading.remove(watch)) {
            waiting.computeIfPresent(watch.cursor, (_, same) -> same.remove(watch) && same.isEmpty() ? null : same);
        }
    }

    /** The revision up to which a watch of this lane has got all events. */
    long positionOf(Watch watch) {
        boolean isReading = watch.initial == null
                && !waiting.getOrDefault(watch.cursor, Set.of()).contains(watch);
        return isReading ? Math.max(watch.cursor, position) : watch.cursor;
    }

    boolean isEmpty() {
        return loading.isEmpty() && reading.isEmpty() && waiting.isEmpty();
    }

    /** Begins a pass if none is under way. Returns false if no watch needs one. */
    boolean beginPass(Budget budget) {
        if (reading.isEmpty() && !waiting.isEmpty()) {
            Long ahead = waiting.ceilingKey(position);
            position = ahead != null ? ahead : waiting.firstKey();
            takeAlong(position, budget);
        }
        return !reading.isEmpty();
    }

    /** Adds the watches to the pass whose cursors are between its position and this revision. */
    void takeAlong(long upTo, Budget budget) {
        for (Long cursor = waiting.ceilingKey(position);
                cursor != null && cursor <= upTo;
                cursor = waiting.ceilingKey(position)) {
            Set<Watch> same = Objects.requireNonNull(waiting.remove(cursor));
            same.forEach(reading::add);
            budget.spend((long) Budget.LOOKUP * same.size());
        }
    }
}
