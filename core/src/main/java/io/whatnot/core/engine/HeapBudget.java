package io.whatnot.core.engine;

/**
 * How a node shares out its heap. What is bounded by a part of the heap can't fill it, whatever size it has. The parts are a
 * little more than three quarters; the rest is for connections, what is under way, and the garbage collector.
 *
 * @param heapBytes the most that the heap may become
 */
public record HeapBudget(long heapBytes) {
    private static final long MIB = 1 << 20;
    private static final long LOG_BYTES_MAX = 512 * MIB;
    private static final long SNAPSHOT_BYTES_MAX = 64 * MIB;
    private static final long HISTORY_BYTES_MAX = 256 * MIB;
    private static final long WAITING_BYTES_MAX = 64 * MIB;
    private static final long SNAPSHOT_BYTES_MIN = 1 << 16;

    /** What a node takes when it is empty. */
    private static final long BASE_BYTES = 32 * MIB;

    /** That of this process. */
    public static HeapBudget own() {
        return new HeapBudget(Runtime.getRuntime().maxMemory());
    }

    /** After so many bytes in the log a snapshot is made. */
    public long snapshotBytes() {
        return Math.max(SNAPSHOT_BYTES_MIN, Math.min(SNAPSHOT_BYTES_MAX, heapBytes / 32));
    }

    /** The most bytes in the log, with snapshots made after so many: three times as many at least, for those that overlap. */
    public long logBytes(long snapshotBytes) {
        return Math.min(LOG_BYTES_MAX, Math.max(heapBytes / 8, 3 * snapshotBytes));
    }

    /** The most bytes of events that are kept for watches. */
    public long historyBytes() {
        return Math.min(HISTORY_BYTES_MAX, heapBytes / 8);
    }

    /** The most bytes of requests that wait to be put into the log. */
    public long waitingBytes() {
        return Math.min(WAITING_BYTES_MAX, heapBytes / 32);
    }

    /** The most bytes that all clients together may leave unread. */
    public long unreadBytes() {
        return heapBytes / 16;
    }

    /** What the state gets in any case. If that is all it gets, the heap is too small for what else is set. */
    public long leastStateBytes() {
        return heapBytes / 8;
    }

    /**
     * The most bytes that the state may take, as it counts them.
     *
     * @param logBytes the most bytes of the log that are in the heap; 0 if it is on disk
     */
    public long stateBytes(long logBytes) {
        long parts = logBytes + historyBytes() + waitingBytes() + BASE_BYTES;
        return Math.max(leastStateBytes(), heapBytes - heapBytes / 4 - parts);
    }
}
