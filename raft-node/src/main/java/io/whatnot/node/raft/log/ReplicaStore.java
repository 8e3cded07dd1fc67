package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import java.nio.file.Path;

/** Where a replica keeps its entries, its term and vote, and its snapshots. */
public interface ReplicaStore {
    SizedLogStorage storage();

    RaftMetaStorage metadata();

    Snapshots snapshots();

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
