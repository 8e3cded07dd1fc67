package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.state.State;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/** The snapshots of a replica. They let it shorten its log, and serve the members that need entries from before its start. */
public sealed interface Snapshots permits DiskSnapshots, MemorySnapshots {
    /**
     * Returns the storage for one run of JRaft.
     *
     * @param self where other members fetch snapshots
     * @param levelMax the newest feature level that this node can read
     */
    SnapshotStorage storage(Endpoint self, RaftOptions options, int levelMax);

    /** The apply thread has finished this entry. */
    default void applied(long index, long term, State state) {}

    /**
     * Saves the state as the snapshot that JRaft has begun with a writer of this storage.
     *
     * @param maySleep whether there is time to let other threads run
     */
    void save(State state, SnapshotMeta meta, SnapshotWriter writer, BooleanSupplier maySleep) throws IOException;

    /**
     * Returns the state of a snapshot that JRaft has opened or received. Call it on the apply thread.
     *
     * @throws io.whatnot.core.state.UnsupportedLevelException if the snapshot is above {@code levelMax}
     */
    State load(SnapshotReader reader, int levelMax) throws IOException;
}
