package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Utils;
import io.whatnot.node.raft.log.ReplicaStore;
import io.whatnot.node.raft.log.SnapshotFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The data of one seat: entries, term and vote in memory, and snapshots in a temporary folder. */
final class MemoryStore implements ReplicaStore {
    private final KeptLog log;
    private final MemoryVotes votes = new MemoryVotes();
    private final Path folder;
    private final HeldSnapshot held;
    private volatile @Nullable RestoringSnapshots inUse;

    /** @param folder of the instance, which has one seat at a time */
    MemoryStore(Path folder, Runnable configurationChanged) {
        this.folder = folder;
        this.held = new HeldSnapshot(folder);
        this.log = new KeptLog(configurationChanged);
    }

    @Override
    public KeptLog storage() {
        return log;
    }

    @Override
    public MemoryVotes metadata() {
        return votes;
    }

    @Override
    public Path snapshots() {
        return folder.resolve("snapshots");
    }

    @Override
    public SnapshotStorage snapshotStorage(RaftOptions options) {
        RestoringSnapshots created = new RestoringSnapshots(snapshots(), options, held);
        inUse = created;
        return created;
    }

    @Override
    public void prepareSnapshot() throws IOException {
        held.restore(snapshot -> false);
        Files.createDirectories(snapshots());
        if (!Files.isWritable(snapshots())) {
            throw new AccessDeniedException(snapshots().toString());
        }
    }

    @Override
    public void snapshotSaved() {
        RestoringSnapshots all = inUse;
        if (all != null) {
            Utils.closeQuietly(all.open()); // which holds it
        }
    }

    @Override
    public boolean outlivesFailedSnapshot() {
        return true;
    }

    @Override
    public Path volatileFolder() {
        return folder;
    }

    @Override
    public boolean isOnDisk() {
        return false;
    }

    @Override
    public boolean isWritingMetadata() {
        return false;
    }

    @Override
    public String remedy() {
        return "The instance drops its data, and gets them again from the leader";
    }

    /** No later start uses these data in any case. */
    @Override
    public void distrust() {}

    /** Call after JRaft has stopped. It may have received a snapshot that it has not loaded. */
    void stopped() throws IOException {
        LocalSnapshotStorage all = new RestoringSnapshots(snapshots(), new RaftOptions(), held);
        if (!all.init(null)) {
            throw new IOException("the folder " + snapshots() + " can't be read");
        }
        try (SnapshotReader latest = all.open()) {
            if (latest != null) {
                log.alignWith(SnapshotFiles.voters(latest.load()));
            } else if (log.getFirstLogIndex() > 1) {
                throw new IOException("the snapshot in " + snapshots() + " is gone or damaged");
            }
        }
    }

    /** Makes this member the only voter, in a term above all that it has seen. Call while JRaft does not run. */
    void leaveOnly(PeerId self) {
        long term = Math.max(votes.getTerm(), log.end().getTerm()) + 1;
        votes.setTermAndVotedFor(term, self);
        log.appendSoleVoter(self, term);
    }

    void drop() {
        log.drop();
        held.close();
        TemporaryFolder.delete(snapshots());
    }
}
