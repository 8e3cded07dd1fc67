package io.whatnot.node.members.fixed.folder;

import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.ReplicaOptions;
import io.whatnot.node.raft.base.RaftMember;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a node's Raft log.
 *
 * @param cluster the cluster's name
 * @param node the node's name
 * @param endpoint the advertised address of its Raft server, {@code host:port}: one of the voters
 * @param listen where its Raft server listens, {@code host:port}; differs from {@code endpoint} if the machine has
 *     several addresses, or other nodes reach it at a different address
 * @param members the founding voters; for a joining node, the members that it knows, including itself
 * @param folder stores the metadata, an on-disk log and its snapshots, or the temporary snapshots of an in-memory log
 * @param electionTimeoutMillis the time without a leader after which an election begins
 * @param electionDelayMillisMax the maximum extra random delay, so that nodes do not all begin an election at once
 * @param snapshotEntries the number of entries after which a snapshot is taken
 * @param snapshotBytes the approximate size of entries after which a snapshot is taken
 * @param logBytesMax the approximate log size above which requests are refused
 * @param logOnDisk whether log and snapshots are kept on disk, and outlive the process
 * @param digestEntries the number of entries after which nodes compare their states; the same on all nodes
 * @param levelMax the newest feature level that the node's software supports
 * @param fresh whether to discard the folder's data and bootstrap a new cluster
 * @param join whether to join an existing cluster as a new node
 * @param autopilotDeadMillis how long a voter may be silent before a learner replaces it; 0: never replace it
 * @param gossip how the node discovers other nodes; null if the settings list them
 * @param transport how connections between nodes are secured
 * @param ownsHeap false in an application, whose heap the node shares
 */
public record RaftLogOptions(
        String cluster,
        String node,
        String endpoint,
        String listen,
        List<RaftMember> members,
        Path folder,
        int electionTimeoutMillis,
        int electionDelayMillisMax,
        long snapshotEntries,
        long snapshotBytes,
        long logBytesMax,
        boolean logOnDisk,
        long digestEntries,
        int levelMax,
        boolean fresh,
        boolean join,
        long autopilotDeadMillis,
        @Nullable Gossip gossip,
        NodeTransport transport,
        boolean ownsHeap) {
    public RaftLogOptions {
        members = List.copyOf(members);
    }

    /**
     * Options for discovering nodes that the settings do not list.
     *
     * @param seeds the Raft endpoints of some nodes, {@code host:port}; the first seed bootstraps the cluster
     * @param voters the number of voters, at bootstrap and later
     */
    public record Gossip(List<String> seeds, int voters) {
        public Gossip {
            seeds = List.copyOf(seeds);
        }
    }

    public ReplicaOptions replica() {
        return new ReplicaOptions(
                electionTimeoutMillis,
                electionDelayMillisMax,
                snapshotEntries,
                snapshotBytes,
                logBytesMax,
                digestEntries,
                levelMax,
                ownsHeap);
    }

    /** This node's name and advertised endpoints. */
    public RaftMember self() {
        return members.stream()
                .filter(member -> member.raft().equals(endpoint))
                .findFirst()
                .orElseThrow();
    }
}
