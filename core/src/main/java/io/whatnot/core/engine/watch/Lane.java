package io.whatnot.core.engine.watch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one connection in one namespace that are behind and have credit. Lanes take turns; see {@link Rota}.
 *
 * <p>A lane reads the history in passes, as an elevator serves floors. A pass begins at the cursor of one watch, and takes the others
 * along when it reaches theirs. So each revision is read once for all of them. A watch that arrives behind the pass waits for the next.
 *
 * <p>Each namespace also has a shared lane for new watches of all connections. When many clients resume at once, it reads the history
 * once for them. A watch that has too many events there, or no room, moves to its connection's lane.
 */
final class Lane {
    /** Null in a shared lane. */
    final @Nullable WatchConnection connection;

    final String namespace;

    /** The watches that still need their initial state, in the order of their turns. */
    final SequencedSet<Watch> loading = new LinkedHashSet<>();

    /** The watches of the current pass. */
    final WatchIndex reading = new WatchIndex();

    /** The pass has sent all events up to this revision. */
    long position;

    /** The watches that wait for a pass, by their cursors. */
    private final NavigableMap<Long, Set<Watch>> waiting = new TreeMap<>();

    /** The steps that a shared lane may still spend on sending. Reading earns them. */
    long earned = Budget.TURN;

    Lane(@Nullable WatchConnection connection, String namespace) {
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
        return loading.isEmpty() && !needsHistory();
    }

    boolean needsHistory() {
        return !reading.isEmpty() || !waiting.isEmpty();
    }

    List<Watch> watches() {
        List<Watch> all = reading.all(namespace);
        all.addAll(loading);
        waiting.values().forEach(all::addAll);
        return all;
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
