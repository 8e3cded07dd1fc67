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
        boolean ownsHeap) {}
