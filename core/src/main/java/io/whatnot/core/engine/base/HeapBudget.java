package io.whatnot.core.engine.base;

/**
 * Divides a node's heap among its uses. Limits scale with the heap, so no single use can fill it. The shares add up to
 * a little over three quarters; the rest is for connections, requests in flight and the garbage collector.
 *
 * @param heapBytes the maximum heap size
 */
public record HeapBudget(long heapBytes) {
    private static final long MIB = 1 << 20;
    private static final long LOG_BYTES_MAX = 1024 * MIB;
    private static final long SNAPSHOT_BYTES_MAX = 256 * MIB;
    private static final long HISTORY_BYTES_MAX = 256 * MIB;
    private static final long WAITING_BYTES_MAX = 64 * MIB;
    private static final long SNAPSHOT_BYTES_MIN = 1 << 16;

    /** The heap usage of an empty node. */
    private static final long BASE_BYTES = 32 * MIB;

    /** The budget of this process. */
    public static HeapBudget own() {
        return new HeapBudget(Runtime.getRuntime().maxMemory());
    }

    /** The log bytes between snapshots. A larger heap holds a larger state, whose snapshots cost more. */
    public long snapshotBytes() {
        return Math.clamp(heapBytes / 32, SNAPSHOT_BYTES_MIN, SNAPSHOT_BYTES_MAX);
    }

    /**
     * The maximum log size in bytes. Up to a fixed cap, it is at least three times {@code snapshotBytes}, to allow for
     * overlapping snapshots.
     */
    public long logBytes(long snapshotBytes) {
        return Math.min(LOG_BYTES_MAX, Math.max(heapBytes / 8, 3 * snapshotBytes));
    }

    /** The most bytes of events that are kept for watches. */
    public long historyBytes() {
        return historiesBytes() - waitHistoryBytes();
    }

    /** The most bytes of the history of waits. */
    public long waitHistoryBytes() {
        return historiesBytes() / 8;
    }

    private long historiesBytes() {
        return Math.min(HISTORY_BYTES_MAX, heapBytes / 8);
    }

    /** The most bytes of requests that wait to be put into the log. */
    public long waitingBytes() {
        return Math.min(WAITING_BYTES_MAX, heapBytes / 32);
    }

    /** The most bytes of the watches of paths. They come out of the share for connections. */
    public long watchBytes() {
        return heapBytes / 8;
    }

    /** The most bytes of events and initial states that all clients together may leave unread. */
    public long unreadEventBytes() {
        return heapBytes / 32;
    }

    /** The most bytes of the watches of keys. They come out of the share for connections. */
    public long keyWatchBytes() {
        return heapBytes / 16;
    }

    /** The most bytes of answers that all clients together may leave unread. */
    public long unreadBytes() {
        return heapBytes / 16;
    }

    /** The most bytes of the messages that are still arriving at one port. A few of the largest always fit. */
    public long arrivingBytes(int messageBytesMax) {
        return Math.max(4L * messageBytesMax, heapBytes / 16);
    }

    /** The minimum share of the state. If the state gets only this, the heap is too small for the other settings. */
    public long leastStateBytes() {
        return heapBytes / 8;
    }

    /**
     * The maximum size of the state in bytes, by the state's own accounting.
     *
     * @param logBytes the most bytes of the log that are in the heap; 0 if it is on disk
     */
    public long stateBytes(long logBytes) {
        long parts = logBytes + historiesBytes() + waitingBytes() + BASE_BYTES;
        return Math.max(leastStateBytes(), heapBytes - heapBytes / 4 - parts);
    }
}
