package io.whatnot.core.engine.leader;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one queue per sender and serves the queues round-robin (Nagle, On Packet Switches with Infinite Storage, RFC
 * 970, 1985). However much a sender has queued, it delays each item of another sender by at most one item. Each
 * sender's items stay in order.
 *
 * @param <T> the type of the items
 */
final class FairQueue<T> {
    private record Line<T>(long sender, Queue<T> waiting) {}

    private final Map<Long, Line<T>> lines = new HashMap<>();
    private final Queue<Line<T>> turns = new ArrayDeque<>();

    synchronized void add(long sender, T item) {
        Line<T> line = lines.get(sender);
        if (line == null) {
            line = new Line<>(sender, new ArrayDeque<>(2));
            lines.put(sender, line);
            turns.add(line);
        }
        line.waiting.add(item);
    }

    /** Removes and returns the next item; null if the queue is empty. */
    synchronized @Nullable T poll() {
        Line<T> line = turns.poll();
        if (line == null) {
            return null;
        }
        T next = line.waiting.remove();
        if (line.waiting.isEmpty()) {
            lines.remove(line.sender);
        } else {
            turns.add(line);
        }
        return next;
    }
}
