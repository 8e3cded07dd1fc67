package io.whatnot.node.raft;

import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.raft.base.RaftMember;
import java.util.List;
import java.util.Map;

/** The engine's log, and what the node around the engine asks of it. */
public interface NodeLog extends ReplicatedLog {
    /** This node's name for operators. */
    String name();

    /** This node's role in one word, such as leader or follower. */
    String role();

    /** The event loop of the log. It may outlive this object. */
    LogLoop loop();

    /** All known members. */
    List<Listed> members();

    /** Tells the other members where etcd's clients reach this node, and begins to ask for their URLs. */
    default void advertiseEtcd(String url) {}

    /** Where etcd's clients reach the member with this Raft endpoint; empty if it has no such port, or has not said so. */
    default String etcdUrl(String raft) {
        return "";
    }

    /** The size of the log and the counters of snapshots, for the node's status. */
    Map<String, Long> counters();

    /** When this node learned of the latest leader, in milliseconds since 1970; 0 if it has known none. */
    long leaderSinceMillis();

    @Override
    long term();

    /** Whether this node has founded or joined a cluster. */
    boolean hasCluster();

    /**
     * Transfers leadership, before the node stops.
     *
     * @return whether this node was the leader and now follows another node
     */
    boolean handOver();

    /**
     * A member, as far as this node knows.
     *
     * @param who its name and endpoints; if unknown, the name is the Raft endpoint and the client endpoint is empty
     * @param role voter or learner; "not a member now" for a node in the settings that is neither
     */
    record Listed(RaftMember who, String role) {}
}
