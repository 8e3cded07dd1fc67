package io.whatnot.core.engine.keys;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Bounds the memory of a node's watches, and of the calls that wait in their streams. */
final class KeyWatchQuota {
    static final int STREAM_WATCHES_MAX = 100_000;

    /** The memory of a waiting call without keys. */
    static final long CALL_BYTES = 64;

    /** The memory of a watch without its keys. */
    private static final long WATCH_BYTES = 320;

    /** A stream may queue this much even if others have used up the node's share. */
    private static final long QUEUED_BYTES_GRANTED = 4 << 10;

    private final long bytesMax;
    private final Map<Long, Long> bytesOfConnection = new HashMap<>();
    private long bytes;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Allows so many bytes of watches, and half as many of waiting calls. */
    KeyWatchQuota(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    static long bytes(KeyWatchRequest request) {
        int from = request.range().from().size();
        return WATCH_BYTES + from + Math.max(from, request.range().until().size()); // the index keeps a key's end
    }

    // ---- by the hub's thread

    /** Counts a new watch and returns null, or returns why there is no room for it. */
    @Nullable
    String admit(KeyWatcher watcher, KeyWatchRequest request) {
        long size = bytes(request);
        long own = bytesOfConnection.getOrDefault(watcher.caller.connection(), 0L);
        if (watcher.watches.size() >= STREAM_WATCHES_MAX) {
            return "the stream has " + STREAM_WATCHES_MAX + " watches, which is the limit; cancel some of them first";
        }
        if (own + size > bytesMax / 4 * 3) {
            return "the watches of this connection would use " + (own + size) + " bytes, and the limit is "
                    + bytesMax / 4 * 3 + "; cancel some of them, or give the node a larger heap";
        }
        if (bytes + size > bytesMax) {
            return "the watches on this node would use " + (bytes + size) + " bytes, and the limit is " + bytesMax
                    + "; use another node, or give this one a larger heap";
        }
        count(watcher, size);
        return null;
    }

    void release(KeyWatch watch) {
        count(watch.watcher, -bytes(watch.request));
    }

    private void count(KeyWatcher watcher, long size) {
        bytes += size;
        bytesOfConnection.merge(watcher.caller.connection(), size, (old, more) -> old + more == 0 ? null : old + more);
    }

    // ---- by any thread

    /** Counts a call of a stream that has already queued some bytes. False if that is too much. */
    boolean queue(long queuedBefore, long size) {
        return queuedBytes.addAndGet(size) <= bytesMax / 2 || queuedBefore < QUEUED_BYTES_GRANTED;
    }

    void dequeue(long size) {
        queuedBytes.addAndGet(-size);
    }
}
