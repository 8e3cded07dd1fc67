package io.whatnot.client.internal.connection;

import io.whatnot.client.internal.connection.PendingCall.Priority;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait to be sent, with one queue for each priority. Guarded by the client lock.
 *
 * <p>Retries come first, in the order of their first attempts. The cluster keeps all later answers until the oldest
 * command is answered, so that command must never wait behind a newer one. New calls follow in the order of submission.
 */
final class SendQueue {
    private final Map<Priority, NavigableMap<Long, PendingCall>> queues = new EnumMap<>(Priority.class);
    private long nextNew;
    private long nextRetry = Long.MIN_VALUE;
    private int size;

    SendQueue() {
        for (Priority priority : Priority.values()) {
            queues.put(priority, new TreeMap<>());
        }
    }

    /** Gives a new call its position, which it takes whenever it is added. */
    void submitted(PendingCall call) {
        call.position = nextNew++;
    }

    /** Moves the position of a call that is not in the queue, after its first attempt. */
    void firstSent(PendingCall call) {
        call.position = nextRetry++;
    }

    void add(PendingCall call) {
        queue(call.priority).put(call.position, call);
        size++;
    }

    void remove(PendingCall call) {
        queue(call.priority).remove(call.position);
        size--;
    }

    /** Returns the first call of that priority at or after the position. Unlike an iterator, it allows any change. */
    @Nullable
    PendingCall from(Priority priority, long position) {
        Map.Entry<Long, PendingCall> first = queue(priority).ceilingEntry(position);
        return first == null ? null : first.getValue();
    }

    int size() {
        return size;
    }

    private NavigableMap<Long, PendingCall> queue(Priority priority) {
        return Objects.requireNonNull(queues.get(priority));
    }
}
