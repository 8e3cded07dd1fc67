package io.whatnot.core.engine.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * The lanes that wait for a turn. Namespaces take turns, and within each namespace its connections do. A shared lane counts as a
 * namespace of its own.
 */
final class Rota {
    private final SequencedMap<Object, SequencedSet<Lane>> namespaces = new LinkedHashMap<>();

    /** Adds a lane at the end. One that already waits keeps its place. */
    void add(Lane lane) {
        namespaces
                .computeIfAbsent(lane.connection == null ? lane : lane.namespace, _ -> new LinkedHashSet<>())
                .add(lane);
    }

    boolean isEmpty() {
        return namespaces.isEmpty();
    }

    /** Removes and returns the next lane. */
    Lane next() {
        Map.Entry<Object, SequencedSet<Lane>> first = namespaces.pollFirstEntry();
        Lane lane = first.getValue().removeFirst();
        if (!first.getValue().isEmpty()) {
            namespaces.put(first.getKey(), first.getValue());
        }
        return lane;
    }
}
