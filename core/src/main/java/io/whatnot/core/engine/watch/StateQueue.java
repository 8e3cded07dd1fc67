package io.whatnot.core.engine.watch;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets only a few watches of a namespace load a large initial state at a time. If all loaded at once, all would finish last, and their
 * clients would hold their partial states for that long. A slow client does not block the queue, because a place is free again after
 * one {@link #tick}. Used by the hub's thread.
 */
final class StateQueue {
    static final int PLACES = 32;

    private static final class Line {
        final Set<Watch> placed = new HashSet<>();
        final SequencedSet<Watch> waiting = new LinkedHashSet<>();
    }

    private final Map<String, Line> namespaces = new LinkedHashMap<>();
    private final Consumer<Watch> admit;

    StateQueue(Consumer<Watch> admit) {
        this.admit = admit;
    }

    /** Admits a watch now or later. */
    void add(Watch watch) {
        Line line = namespaces.computeIfAbsent(watch.namespace(), _ -> new Line());
        line.waiting.add(watch);
        fill(line);
    }

    /** Removes a watch that has its state, or has ended. */
    void remove(Watch watch) {
        Line line = namespaces.get(watch.namespace());
        if (line != null && (line.placed.remove(watch) || line.waiting.remove(watch))) {
            fill(line);
        }
    }

    /** Frees all places. The watches that had them go on loading. */
    void tick() {
        namespaces.values().removeIf(line -> line.waiting.isEmpty());
        for (Line line : namespaces.values()) {
            line.placed.clear();
            fill(line);
        }
    }

    private void fill(Line line) {
        while (line.placed.size() < PLACES && !line.waiting.isEmpty()) {
            Watch next = line.waiting.removeFirst();
            line.placed.add(next);
            admit.accept(next);
        }
    }
}
