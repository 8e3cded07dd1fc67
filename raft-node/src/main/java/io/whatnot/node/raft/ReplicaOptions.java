package io.whatnot.node.raft;
/** The settings of a replica, wherever it keeps its data. {@code RaftLogOptions} describes them. */
public record ReplicaOptions(
        int electionTimeoutMillis,
        int electionDelayMillisMax,
        long snapshotEntries,
        long snapshotBytes,
        long logBytesMax,
        long digestEntries,
        int levelMax,
        boolean ownsHeap) {
    /** The heap that a log in memory takes. It is cut at each snapshot, so it reaches its bound only if snapshots take very long. */
    public long logHeapBytes() {
        return Math.min(logBytesMax, 3 * snapshotBytes);
    }
}
