package io.whatnot.node.members.fixed.changes;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.raft.jraft.ConfigurationChanges;
import io.whatnot.node.raft.transport.PeerIds;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes membership changes to JRaft, and provides this node's status for the other members. */
public final class RaftMembership implements Members.Here, MembershipChanges.Consensus {
    /** The view of this node's log that the membership code uses. */
    public interface Log {
        /** Returns the JRaft node; null while it is not running. */
        @Nullable
        Node node();

        /** Whether this node, if it is the leader, may answer for the cluster. */
        boolean serves();

        /** Returns the index of the last applied entry. */
        long appliedIndex();

        /** Called when the members' client endpoints change. */
        void members(List<String> clients);
    }

    private final String self;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private final Log log;
    private final ConfigurationChanges configuration;
    private @Nullable MembershipChanges changes;

    public RaftMembership(String self, MetadataStorage metadata, LostState lostState, Log log) {
        this.self = self;
        this.metadata = metadata;
        this.lostState = lostState;
        this.log = log;
        this.configuration = new ConfigurationChanges(log::node);
    }

    /** Makes nodes that {@code changes} is adding count as members. */
    public void count(MembershipChanges changes) {
        this.changes = changes;
    }

    // ---- this node's status

    @Override
    public boolean leads() {
        Node running = log.node();
        return running != null && running.isLeader() && log.serves();
    }

    @Override
    public boolean knowsLeader() {
        return leader() != null;
    }

    @Override
    public boolean hasLostState() {
        return lostState.isLost();
    }

    @Override
    public boolean isQuiet() {
        return lostState.isQuiet();
    }

    @Override
    public long appliedIndex() {
        return log.appliedIndex();
    }

    @Override
    public boolean counts(String raft) {
        MembershipChanges now = changes;
        return metadata.metadata().configuration().members().contains(raft) || (now != null && now.concerns(raft));
    }

    @Override
    public void members(List<String> clients) {
        log.members(clients);
    }

    // ---- JRaft operations

    @Override
    public @Nullable String leader() {
        Node running = log.node();
        if (running == null) {
            return null;
        }
        if (running.isLeader()) {
            return self;
        }
        PeerId leader = running.getLeaderId();
        return leader == null || leader.isEmpty() ? null : leader.getEndpoint().toString();
    }

    @Override
    public List<String> voters() {
        return metadata.metadata().configuration().all();
    }

    @Override
    public List<String> learners() {
        return metadata.metadata().configuration().learners();
    }

    @Override
    public long clusterId() {
        return metadata.metadata().clusterId();
    }

    @Override
    public long longestTtlMillis() {
        return metadata.metadata().longestTtlMillis();
    }

    @Override
    public void addLearner(String raft, Closure done) {
        configuration.addLearner(raft, done);
    }

    @Override
    public void removeLearner(String raft, Closure done) {
        configuration.removeLearner(raft, done);
    }

    @Override
    public void addVoter(String raft, Closure done) {
        configuration.addVoter(raft, done);
    }

    @Override
    public void removeVoter(String raft, Closure done) {
        configuration.removeVoter(raft, done);
    }

    @Override
    public Status transfer(String raft) {
        Node running = log.node();
        return running == null
                ? new Status(RaftError.EPERM, "the node is not running")
                : running.transferLeadershipTo(PeerIds.of(raft));
    }
}
