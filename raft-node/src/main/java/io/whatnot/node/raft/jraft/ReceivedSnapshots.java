package io.whatnot.node.raft.jraft;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/** Releases the snapshots that this node has received from a leader, and warns if it catches up too slowly. */
public final class ReceivedSnapshots {
    private final Consumer<String> warn;
    private volatile boolean hasStarted;
    private long lastIndex = -1;

    public ReceivedSnapshots(Consumer<String> warn) {
        this.warn = warn;
    }

    /** JRaft has started. Before this, it can only load the node's own snapshot, whose reader it closes itself. */
    public void started() {
        hasStarted = true;
    }

    /**
     * Called on the apply thread when a snapshot is loaded. JRaft never closes the reader of a received snapshot, and
     * never deletes a snapshot that has an open reader.
     *
     * @param appliedBefore the last entry that this node had before
     * @param index the last entry in the snapshot
     */
    public void loaded(Closeable reader, long appliedBefore, long index) {
        if (!hasStarted) {
            return;
        }
        if (appliedBefore == lastIndex) {
            warn.accept("This node needed another snapshot at once, because the leader deletes its log faster than it"
                    + " sends a snapshot. If this repeats, don't stop other nodes. Write less, or raise"
                    + " raft.snapshotBytes and raft.snapshotEntries.");
        }
        lastIndex = index;
        try {
            reader.close();
        } catch (IOException e) {
            warn.accept("A received snapshot will stay on disk until this node restarts: " + e);
        }
    }
}
