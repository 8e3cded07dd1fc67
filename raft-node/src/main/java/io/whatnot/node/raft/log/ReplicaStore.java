package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import java.io.IOException;
import java.nio.file.Path;

/** Where a replica keeps its entries, its term and vote, and its snapshots. */
public interface ReplicaStore {
    SizedLogStorage storage();

    RaftMetaStorage metadata();

    Path snapshots();

    default SnapshotStorage snapshotStorage(RaftOptions options) {
        return new LocalSnapshotStorage(snapshots().toString(), null, options);
    }

    /** Called before a snapshot is taken. If this throws, the snapshot is put off. */
    default void prepareSnapshot() throws IOException {}

    /** Called when a snapshot that this node has taken is complete. */
    default void snapshotSaved() {}

    /** Whether the replica goes on if a snapshot can't be written, because a stop would lose data for good. */
    default boolean outlivesFailedSnapshot() {
        return false;
    }

    /** The folder for files that need not outlive the process. */
    Path volatileFolder();

    /** Whether log and snapshots outlive the process. */
    boolean isOnDisk();

    /** Whether JRaft may be waiting for the disk now, with the lock of its node. */
    boolean isWritingMetadata();

    /** The advice for the operator if the log or the snapshots can't be used. */
    String remedy();

    /** The data may be wrong, so no later start may use it. */
    void distrust();
}
