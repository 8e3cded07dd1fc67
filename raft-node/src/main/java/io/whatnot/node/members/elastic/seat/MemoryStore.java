package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.whatnot.node.raft.log.MemorySnapshots;
import io.whatnot.node.raft.log.ReplicaStore;
import io.whatnot.node.raft.log.SnapshotFiles;
import java.nio.file.Path;

/** The data of one seat: entries, snapshots, term and vote, all in memory. */
final class MemoryStore implements ReplicaStore {
    private final KeptLog log;
    private final MemoryVotes votes = new MemoryVotes();
    private final Path folder;
    private final MemorySnapshots snapshots;

    /** @param folder of the instance, which has one seat at a time */
    MemoryStore(Path folder, Runnable configurationChanged) {
        this.folder = folder;
        this.log = new KeptLog(configurationChanged);
        this.snapshots = new MemorySnapshots(log);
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
    public MemorySnapshots snapshots() {
        return snapshots;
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

    /** Call after JRaft has stopped. The engine may have loaded a snapshot that the log does not know yet. */
    void stopped() {
        SnapshotMeta latest = snapshots.latest();
        if (latest != null) {
            log.alignWith(SnapshotFiles.voters(latest));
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
        snapshots.drop();
    }
}
