package io.whatnot.node.members.fixed;

import com.alipay.sofa.jraft.Node;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.members.fixed.recovery.Elections;
import io.whatnot.node.raft.NodeLog.Listed;
import io.whatnot.node.raft.Replica;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.Voters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Describes a node with a data folder, and its cluster, for operators. */
final class RaftStatus {
    private final RaftLogOptions options;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private final Elections elections;
    private final RaftAssembly parts;

    RaftStatus(
            RaftLogOptions options,
            MetadataStorage metadata,
            LostState lostState,
            Elections elections,
            RaftAssembly parts) {
        this.options = options;
        this.metadata = metadata;
        this.lostState = lostState;
        this.elections = elections;
        this.parts = parts;
    }

    /** Returns this node's role in one word, such as leader, follower, or rejoining (after losing its log). */
    String role(Replica replica) {
        Node running = replica.node();
        if (running == null && metadata.metadata().membership().joined() && !elections.knowsVoters()) {
            return "joining";
        }
        if (running == null) {
            return parts.isFounded() ? "stopped" : "founding";
        }
        if (running.isLeader(false)) {
            return "leader";
        }
        Voters configuration = metadata.metadata().configuration();
        if (!configuration.members().contains(options.endpoint())) {
            return metadata.metadata().membership().counted() ? "removed" : "joining";
        }
        if (configuration.learners().contains(options.endpoint())) {
            return lostState.isLost() ? "rejoining" : "learner";
        }
        // A write that waits for the disk may hold JRaft's lock.
        boolean knowsLeader = metadata.isWriting() ? replica.leader() != null : running.getLeaderId() != null;
        return lostState.isLost() ? "rejoining" : knowsLeader ? "follower" : "electing";
    }

    /** Returns all known members, plus the nodes in the settings that are not members. */
    List<Listed> members() {
        Voters configuration = metadata.metadata().configuration();
        Map<String, Listed> listed = new TreeMap<>();
        for (RaftMember member : options.members()) {
            listed.put(
                    member.raft(), new Listed(member, configuration.voters().isEmpty() ? "voter" : "not a member now"));
        }
        for (String raft : configuration.members()) {
            RaftMember member = parts.members().at(raft);
            listed.put(
                    raft,
                    new Listed(
                            member == null ? new RaftMember(raft, "", raft) : member,
                            configuration.learners().contains(raft) ? "learner" : "voter"));
        }
        return List.copyOf(listed.values());
    }
}
