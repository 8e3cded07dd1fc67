package io.whatnot.node.raft.log;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.state.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/** The snapshots of a log on disk: {@link SnapshotFiles} in directories that JRaft manages. */
public record DiskSnapshots(Path directory) implements Snapshots {
    @Override
    public SnapshotStorage storage(Endpoint self, RaftOptions options, int levelMax) {
        return new LocalSnapshotStorage(directory.toString(), null, options);
    }

    @Override
    public void save(State state, SnapshotMeta meta, SnapshotWriter writer, BooleanSupplier maySleep)
            throws IOException {
        SnapshotFiles.write(state, meta, Path.of(writer.getPath()), maySleep);
        SnapshotFiles.NAMES.forEach(writer::addFile);
    }

    @Override
    public State load(SnapshotReader reader, int levelMax) throws IOException {
        return SnapshotFiles.read(reader.load(), Path.of(reader.getPath()), reader.listFiles(), levelMax);
    }
}
