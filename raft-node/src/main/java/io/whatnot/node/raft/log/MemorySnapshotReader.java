package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.Message;
import io.whatnot.core.state.State;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A snapshot that is a state in memory, in the form that JRaft passes around. */
abstract class MemorySnapshotReader extends SnapshotReader {
    /** Stands for the directory of a snapshot in messages. */
    static final String PLACE = "memory";

    private final SnapshotMeta meta;

    MemorySnapshotReader(SnapshotMeta meta) {
        this.meta = meta;
    }

    /** @throws io.whatnot.core.state.UnsupportedLevelException if this node could not decode it */
    abstract State state();

    @Override
    public final SnapshotMeta load() {
        return meta;
    }

    @Override
    public final String getPath() {
        return PLACE;
    }

    @Override
    public final Set<String> listFiles() {
        return Set.of();
    }

    @Override
    public final @Nullable Message getFileMeta(String name) {
        return null;
    }

    @Override
    public final boolean init(Void unused) {
        return true;
    }

    @Override
    public final void shutdown() {}
}
