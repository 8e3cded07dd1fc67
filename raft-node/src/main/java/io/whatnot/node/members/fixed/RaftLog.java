package io.whatnot.node.members.fixed;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.ByteString;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.members.fixed.folder.DataFolder;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.MetadataWriter;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.members.fixed.recovery.Bootstrap;
import io.whatnot.node.members.fixed.recovery.Elections;
import io.whatnot.node.members.fixed.recovery.Rejoin;
import io.whatnot.node.members.fixed.recovery.TermJump;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.RaftPort;
import io.whatnot.node.raft.Replica;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.Threads;
import io.whatnot.node.raft.jraft.HandOver;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The engine's log on a node with a data folder: a {@link Replica}, in memory or on disk. Snapshots, triggered by entry count and by size, keep it short. An
 * in-memory log and its snapshots are lost when the process ends. An on-disk log and its snapshots are synced and
 * survive a restart.
 *
 * <p>{@link LostState}, {@link Elections} and {@link Rejoin} decide what a voter may do after it restarts without its
 * log. {@link Bootstrap} starts a new cluster.
 */
public final class RaftLog implements NodeLog {
    private final RaftLogOptions options;
    private final DataFolder folder;
    private final MetadataStorage metadata;
    private final RaftPort port;

    /** Runs Whatnot's own requests to other nodes, and metadata writes in the background. */
    private final SystemScheduler scheduler;
    /** Client for Whatnot's own peer messages. It uses separate streams from JRaft. */
    private final RaftRpcClient peerRpc;

    private final LostState lostState;
    private final Elections elections;
    private final RaftAssembly parts;
    private final FolderRules rules;
    private final Replica replica;
    private final RaftStatus status;
    private volatile boolean handOverFailed;
    private volatile boolean closed;

    /**
     * Checks the folder and starts listening. The log does not take part in the cluster yet.
     *
     * @throws IOException if the folder can't be used or belongs to another node, or the address can't be listened at
     */
    public RaftLog(RaftLogOptions options, FatalError fatal) throws IOException {
        this.options = options;
        this.folder = DataFolder.open(options, fatal);
        this.metadata = folder.metadata();
        this.port = new RaftPort(options.cluster(), options.listen(), options.transport(), folder.isOnDisk());
        this.scheduler = new SystemScheduler("whatnot-raft-peers");
        port.restrict(this::clusterId);
        this.peerRpc = port.newClient(options.node() + " (peers)");
        this.lostState = new LostState(
                metadata.metadata(),
                new SecureRandom().nextLong(),
                folder.hadMemory(),
                scheduler,
                options.electionTimeoutMillis());
        this.elections = new Elections(options.endpoint(), metadata, lostState);
        this.parts =
                new RaftAssembly(options, folder, lostState, elections, this::replica, port, scheduler, peerRpc, fatal);
        this.rules = new FolderRules(
                options.self(), metadata, lostState, elections, parts.members(), scheduler, this::afterApplying);
        this.replica = new Replica(options.replica(), folder, rules, port, peerRpc, fatal);
        this.status = new RaftStatus(options, metadata, lostState, elections, parts);
        try {
            port.listen("Set listen.raft to a free address of this machine");
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    Replica replica() {
        return replica;
    }

    // ---- used by the engine

    @Override
    public void start(Listener listener) {
        folder.metadataWriter().startWaiting(new MetadataWriter.Listener() {
            @Override
            public void warn(String warning) {
                listener.warn(warning);
            }

            @Override
            public void diskFails() { // the scheduler may be the one that waits
                Threads.named("whatnot-hand-over-")
                        .newThread(RaftLog.this::transferLeadership)
                        .start();
            }
        });
        replica.attach(listener);
        parts.findCluster(this::takePart);
    }

    private synchronized void takePart() {
        if (closed) {
            return;
        }
        parts.identity().announce();
        if (!replica.start(ClusterNames.raftGroup(options.cluster()), lastConfiguration(), 0)) {
            return;
        }
        if (folder.wasForced()) {
            // The log may still name the dead voters.
            Objects.requireNonNull(replica.node()).resetPeers(lastConfiguration());
        }
        parts.begin();
    }

    /**
     * The configuration that JRaft uses until the log provides one. For a joint configuration, this is the union of old
     * and new voters. That matters only in an election, where all of them must agree anyway.
     */
    private Configuration lastConfiguration() {
        Configuration last = new Configuration();
        metadata.metadata().configuration().all().forEach(endpoint -> last.addPeer(PeerIds.of(endpoint)));
        metadata.metadata().configuration().learners().forEach(endpoint -> last.addLearner(PeerIds.of(endpoint)));
        return last;
    }

    /** Marks the log as complete once the node has caught up. */
    private void afterApplying() {
        parts.identity().applied();
        if (!lostState.isLost()) {
            folder.becomesWhole(
                    replica.appliedIndex(),
                    () -> Math.max(folder.storage().getLastLogIndex(), replica.snapshotIndex()),
                    scheduler);
        }
    }

    @Override
    public void append(long term, byte[] entry, Context context) {
        replica.append(term, entry, context);
    }

    @Override
    public void readIndex(ReadIndexCallback callback) {
        replica.readIndex(callback);
    }

    @Override
    public long clusterId() {
        return metadata.metadata().clusterId();
    }

    @Override
    public boolean usesNetwork() {
        return true;
    }

    @Override
    public LogLoop loop() {
        return port.loop();
    }

    @Override
    public boolean hasRoom() {
        return replica.hasRoom();
    }

    @Override
    public Memory memory() {
        return replica.memory();
    }

    @Override
    public void askLevels(Consumer<List<NodeLevel>> told) {
        replica.askLevels(told);
    }

    @Override
    public void askUsers(Consumer<List<StoredUsers>> told) {
        replica.askUsers(told);
    }

    @Override
    public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
        parts.changes().change(change, told);
    }

    @Override
    public long storedTtlMillis() {
        return metadata.metadata().longestTtlMillis();
    }

    @Override
    public void raiseStoredTtl(long millis, Runnable then) {
        changeMetadata(old -> old.withAtLeast(0, millis), then);
    }

    @Override
    public void lowerStoredTtl(long millis, Runnable then) {
        changeMetadata(old -> old.withTtlAtMost(millis), then);
    }

    private void changeMetadata(UnaryOperator<RaftMetadata> change, Runnable then) {
        scheduler.schedule(0, () -> {
            if (metadata.change(change)) {
                then.run();
            }
        });
    }

    @Override
    public boolean hasStoredEntries() {
        return !closed && (folder.hadMemory() || folder.wasForced()) && elections.knowsVoters();
    }

    @Override
    public Iterator<ByteString> storedEntriesAfter(long index) {
        return folder.storage().dataAfter(index);
    }

    @Override
    public boolean reachTerm(long term) {
        Node running = replica.node();
        if (running != null) {
            scheduler.schedule(0, () -> TermJump.to(term, running));
        }
        return false;
    }

    // ---- used by the node

    @Override
    public String name() {
        return options.node();
    }

    @Override
    public String role() {
        return status.role(replica);
    }

    @Override
    public List<Listed> members() {
        return status.members();
    }

    @Override
    public void advertiseEtcd(String url) {
        parts.members().etcdUrls().advertise(url);
    }

    @Override
    public String etcdUrl(String raft) {
        return parts.members().etcdUrls().of(raft);
    }

    @Override
    public Map<String, Long> counters() {
        return replica.counters();
    }

    @Override
    public long leaderSinceMillis() {
        return replica.leaderSinceMillis();
    }

    @Override
    public long term() {
        return metadata.getTerm();
    }

    @Override
    public boolean hasCluster() {
        return elections.knowsVoters();
    }

    /** The Raft endpoints of the voters that this node knows. */
    List<String> voters() {
        return rules.voters();
    }

    /** The entries that JRaft has appended on this node. */
    LogStorage entries() {
        return folder.storage();
    }

    @Override
    public boolean handOver() {
        folder.metadataWriter().stopWaiting(); // a write that waits may hold JRaft's lock
        return transferLeadership();
    }

    private boolean transferLeadership() {
        Node running = replica.node();
        if (running == null || !running.isLeader()) {
            return false;
        }
        try {
            String successor = parts.changes().successor();
            handOverFailed = !HandOver.to(running, successor == null ? PeerId.ANY_PEER : PeerIds.of(successor));
            return !handOverFailed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        folder.metadataWriter().stopWaiting();
        synchronized (this) {
            closed = true;
        }
        replica.beginToStop();
        if (!handOverFailed) {
            handOver(); // while the other components still run
        }
        parts.close();
        scheduler.close();
        peerRpc.shutdown();
        replica.close();
        port.close();
        folder.close();
    }
}
