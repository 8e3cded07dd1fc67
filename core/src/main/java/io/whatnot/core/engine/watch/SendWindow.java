package io.whatnot.core.engine.watch;

import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.StreamFailure;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the events and states that all clients together have not read yet. While the window is full, connections wait for it in the
 * order of their arrival, and their watches stay behind. A connection that keeps up can always get small replies. One that reads nothing
 * while others wait is closed. Used by the hub's thread.
 */
final class SendWindow {
    /** The room of a connection that may get a revision of any size. */
    static final long UNLIMITED = Long.MAX_VALUE;

    /** A connection can always have so many unread bytes. Below this, a transport does not report what it has sent. */
    private static final long FREE_BYTES = 32 << 10;

    /** How often the hub looks for room while connections wait. */
    private static final long LOOK_MILLIS = 4;

    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What a connection had left unread at the last look, and since when it has read nothing. */
    private record Unread(long bytes, long sinceNanos) {}

    private final long bytesMax;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Consumer<WatchConnection> resume;

    /** The connections with more than their free bytes. */
    private final Map<WatchConnection, Unread> counted = new LinkedHashMap<>();

    /** The sum of {@link #counted}. Clients may have read more since the last look. */
    private long bytes;

    /** The connections that wait, and how many bytes each needs. */
    private final SequencedMap<WatchConnection, Long> waiting = new LinkedHashMap<>();

    /** The connections that have been resumed, and may pass the others in their next turn. */
    private final Set<WatchConnection> admitted = new HashSet<>();

    private boolean isLookScheduled;

    SendWindow(long bytesMax, Scheduler scheduler, Executor executor, Consumer<WatchConnection> resume) {
        this.bytesMax = bytesMax;
        this.scheduler = scheduler;
        this.executor = executor;
        this.resume = resume;
    }

    /** How many bytes a connection may get now. */
    long roomFor(WatchConnection connection) {
        if (!connection.hasRoom()) {
            return 0;
        }
        boolean isOpen = bytes < bytesMax && (waiting.isEmpty() || admitted.contains(connection));
        return isOpen ? UNLIMITED : Math.max(0, FREE_BYTES - connection.unreadBytes());
    }

    /** Sends events or a part of a state. */
    void send(WatchConnection connection, V1.WatchReply reply) {
        connection.send(reply);
        long unread = connection.unreadBytes();
        if (unread >= FREE_BYTES) {
            Unread before = counted.put(connection, new Unread(unread, scheduler.nanoTime()));
            bytes += unread - (before == null ? 0 : before.bytes);
            if (bytes >= bytesMax) {
                count();
            }
        }
    }

    /** Resumes a connection when it is its turn. If only its own buffer is full, its sink does that instead. */
    void await(WatchConnection connection, long wantedBytes) {
        if (!connection.hasRoom() || waiting.containsKey(connection)) {
            return;
        }
        waiting.put(connection, wantedBytes);
        admitted.remove(connection);
        lookLater();
    }

    boolean isWaiting(WatchConnection connection) {
        return waiting.containsKey(connection);
    }

    /** Ends the turn of a connection. */
    void served(WatchConnection connection) {
        admitted.remove(connection);
    }

    void forget(WatchConnection connection) {
        Unread last = counted.remove(connection);
        bytes -= last == null ? 0 : last.bytes;
        waiting.remove(connection);
        admitted.remove(connection);
    }

    private void lookLater() {
        if (!isLookScheduled && !waiting.isEmpty()) {
            isLookScheduled = true;
            scheduler.schedule(LOOK_MILLIS, () -> executor.execute(this::look));
        }
    }

    private void look() {
        isLookScheduled = false;
        count();
        if (bytes >= bytesMax / 2) {
            cutOffStalled();
        }
        // Those of the last look come first, or a slow hub would admit more and more.
        admitted.removeIf(connection -> connection.lanes.isEmpty() || !connection.hasRoom());
        long room = admitted.isEmpty() ? bytesMax - bytes : 0;
        while (room > 0 && !waiting.isEmpty()) {
            Map.Entry<WatchConnection, Long> first = waiting.pollFirstEntry();
            room -= Math.max(FREE_BYTES, first.getValue());
            admitted.add(first.getKey());
            resume.accept(first.getKey());
        }
        lookLater();
    }

    private void count() {
        long now = scheduler.nanoTime();
        counted.replaceAll((connection, before) -> {
            long unread = connection.unreadBytes();
            return new Unread(unread, unread < before.bytes ? now : before.sinceNanos);
        });
        counted.values().removeIf(unread -> unread.bytes < FREE_BYTES);
        bytes = counted.values().stream().mapToLong(Unread::bytes).sum();
    }

    private void cutOffStalled() {
        long now = scheduler.nanoTime();
        for (Map.Entry<WatchConnection, Unread> each : List.copyOf(counted.entrySet())) {
            if (now - each.getValue().sinceNanos >= STALL_NANOS) {
                each.getKey()
                        .cutOff(new StreamFailure(
                                StreamFailure.Kind.TOO_SLOW,
                                "the client has left " + each.getValue().bytes + " bytes of its watches unread for "
                                        + TimeUnit.NANOSECONDS.toSeconds(STALL_NANOS)
                                        + " s, and other clients need the memory"));
                forget(each.getKey());
            }
        }
    }
}
