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
    private record SenderQueue<T>(long sender, Queue<T> waiting) {}

    private final Map<Long, SenderQueue<T>> queues = new HashMap<>();
    private final Queue<SenderQueue<T>> turns = new ArrayDeque<>();

    synchronized void add(long sender, T item) {
        SenderQueue<T> queue = queues.get(sender);
        if (queue == null) {
            queue = new SenderQueue<>(sender, new ArrayDeque<>(2));
            queues.put(sender, queue);
            turns.add(queue);
        }
        queue.waiting.add(item);
    }

    /** Removes and returns the next item; null if the queue is empty. */
    synchronized @Nullable T poll() {
        SenderQueue<T> queue = turns.poll();
        if (queue == null) {
            return null;
        }
        T next = queue.waiting.remove();
        if (queue.waiting.isEmpty()) {
            queues.remove(queue.sender);
        } else {
            turns.add(queue);
        }
        return next;
    }
}
