package io.whatnot.core.engine.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;

/** The lanes that wait for a turn. Namespaces take turns, and within each namespace its connections do. */
final class Rota {
    private final SequencedMap<String, SequencedSet<Lane>> namespaces = new LinkedHashMap<>();

    /** Adds a lane at the end. One that already waits keeps its place. */
    void add(Lane lane) {
        namespaces.computeIfAbsent(lane.namespace, _ -> new LinkedHashSet<>()).add(lane);
    }

    boolean isEmpty() {
        return namespaces.isEmpty();
    }

    /** Removes and returns the next lane. */
    Lane next() {
        Map.Entry<String, SequencedSet<Lane>> first = namespaces.pollFirstEntry();
        Lane lane = first.getValue().removeFirst();
        if (!first.getValue().isEmpty()) {
            namespaces.put(first.getKey(), first.getValue());
        }
        return lane;
    }
}
