package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JRaft's snapshots in a temporary folder. Each use first restores what a cleaning of that folder has deleted. */
final class RestoringSnapshots extends LocalSnapshotStorage {
    private static final Logger LOG = LoggerFactory.getLogger(RestoringSnapshots.class);

    private final HeldSnapshot held;

    RestoringSnapshots(Path snapshots, RaftOptions options, HeldSnapshot held) {
        super(snapshots.toString(), null, options);
        this.held = held;
    }

    @Override
    public boolean init(@Nullable Void unused) {
        return restore(snapshot -> true) && super.init(null);
    }

    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        return restore(snapshot -> false) ? super.create(fromEmpty) : null;
    }

    @Override
    public @Nullable SnapshotReader open() {
        long index = getLastSnapshotIndex();
        if (index == 0 || !restore(snapshot -> snapshot.endsWith(Snapshot.JRAFT_SNAPSHOT_PREFIX + index))) {
            return null;
        }
        SnapshotReader reader = super.open();
        try {
            if (reader != null) {
                held.hold(Path.of(reader.getPath()));
            }
        } catch (IOException e) {
            LOG.warn("a snapshot can't be kept open, and would not outlive a cleaning of its folder: {}", e.toString());
        }
        return reader;
    }

    private boolean restore(Predicate<Path> isWanted) {
        try {
            held.restore(isWanted);
            return true;
        } catch (IOException e) {
            LOG.error("the temporary folder for snapshots can't be restored ({}). {}", e, TemporaryFolder.REMEDY);
            return false;
        }
    }
}
