package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.whatnot.core.engine.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.raft.gossip.Gossip;
import io.whatnot.node.raft.log.DataFolder;
import io.whatnot.node.raft.log.LostState;
import io.whatnot.node.raft.log.MetadataStorage;
import io.whatnot.node.raft.log.RaftMetadata;
import io.whatnot.node.raft.log.RaftMetadata.Voters;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.membership.Autopilot;
import io.whatnot.node.raft.membership.Members;
import io.whatnot.node.raft.membership.MembershipChanges;
import io.whatnot.node.raft.membership.RaftMembership;
import io.whatnot.node.raft.membership.Recruiter;
import io.whatnot.node.raft.recovery.Bootstrap;
import io.whatnot.node.raft.recovery.Elections;
import io.whatnot.node.raft.recovery.Founders;
import io.whatnot.node.raft.recovery.GossipFounders;
import io.whatnot.node.raft.recovery.Rejoin;
import io.whatnot.node.raft.recovery.UnsafeRecovery;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's log over JRaft, in memory or on disk. Snapshots, by count and by bytes, keep it short. Those of a log in
 * memory are gone with it when the process is; those of a log on disk are synced like it, and are there again.
 *
 * <p>{@link LostState}, {@link Elections} and {@link Rejoin} decide what a voter may do that comes back without its log. {@link Bootstrap}
 * starts a new cluster.
 */
public final class RaftLog implements ReplicatedLog, Rejoin.Leading {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

    /** Heartbeats are most of what an idle cluster does. A follower elects a new leader only after it has missed all of these. */
    private static final int HEARTBEATS_IN_ELECTION_TIMEOUT = 5;

    private static final int RPC_THREADS = 8;
    private static final long TRANSFER_MILLIS = 2_000;
    private static final long HAND_OVER_POLL_MILLIS = 2;

    private final RaftLogOptions options;
    private final FatalError fatal;
    private final PeerId self;
    private final DataFolder folder;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private final Elections elections;
    private final SizedLogStorage storage;
    private final RaftRpcServer server;
    private final ExecutorService rpcThreads;
    private final ExecutorService snapshotThread;
    /** Client for Whatnot's own peer messages. It uses separate streams from JRaft. */
    private final RaftRpcClient peerRpc = new RaftRpcClient();

    /** Asks and tells other nodes what is not JRaft's, and writes metadata that nobody waits for. */
    private final SystemScheduler scheduler = new SystemScheduler("whatnot-raft-peers");

    private final CommitNotices notices = new CommitNotices(scheduler);
    private final Bootstrap bootstrap;
    private final Rejoin rejoin;
    private final ReplicaDigests digests;
    private final NodeLevels levels;
    private final HeapGauge heap;
    private final Members members;
    private final MembershipChanges changes;
    private final Autopilot autopilot;
    private final @Nullable Gossip gossip;
    private final @Nullable Recruiter recruiter;
    private volatile @Nullable Node node;
    private volatile @Nullable LogStateMachine machine;
    private volatile @Nullable Listener listener;
    private boolean closed;

    /**
     * A log that takes no part yet. Checks the folder and listens.
     *
     * @throws IOException if the folder can't be used or belongs to another node, or the address can't be listened at
     */
    public RaftLog(RaftLogOptions options, FatalError fatal) throws IOException {
        this.options = options;
        this.heap = new HeapGauge(
                // The log is cut at each snapshot, so it reaches its bound only if snapshots take very long.
                options.logOnDisk() ? 0 : Math.min(options.logBytesMax(), 3 * options.snapshotBytes()));
        this.fatal = fatal;
        this.self = PeerIds.of(options.endpoint());
        try {
            this.folder = DataFolder.open(options, fatal);
        } catch (IOException | RuntimeException | Error e) {
            scheduler.close();
            peerRpc.shutdown();
            throw e;
        }
        this.metadata = folder.metadata();
        this.storage = folder.storage();
        this.lostState = new LostState(
                metadata.metadata(),
                new SecureRandom().nextLong(),
                folder.hadMemory(),
                scheduler,
                options.electionTimeoutMillis());
        this.elections = new Elections(options.endpoint(), metadata, lostState);
        this.rpcThreads = Executors.newFixedThreadPool(RPC_THREADS, Threads.named("whatnot-raft-rpc-"));
        this.snapshotThread = Executors.newSingleThreadExecutor(Threads.named("whatnot-snapshot-"));
        this.server = new RaftRpcServer(
                options.cluster(),
                Endpoints.address(options.listen()),
                options.transport().forNodes(),
                rpcThreads);
        this.peerRpc.configure(new RaftNodeOptions(options.cluster(), options.node() + " (peers)", null, false)
                .with(options.transport().toNodes()));
        OwnLog own = new OwnLog();
        RaftMembership membership = new RaftMembership(options.endpoint(), metadata, lostState, own);
        this.members = new Members(options.self(), options.members(), metadata, peerRpc, scheduler, fatal, membership);
        this.changes = new MembershipChanges(options.endpoint(), members, membership);
        membership.count(changes);
        this.autopilot = new Autopilot(
                options.autopilotDeadMillis(), options.endpoint(), members, membership, changes, scheduler);
        Founders founders;
        RaftLogOptions.Gossip byGossip = options.gossip();
        if (byGossip == null) {
            gossip = null;
            recruiter = null;
            founders = Founders.fixed(
                    options.endpoint(),
                    options.members().stream().map(RaftMember::raft).toList());
        } else {
            Gossip found = new Gossip(
                    ClusterNames.gossipNamespace(options.cluster()), options.endpoint(), byGossip.seeds(), peerRpc);
            gossip = found;
            recruiter = new Recruiter(
                    byGossip.voters(),
                    options.autopilotDeadMillis(),
                    found::others,
                    members,
                    membership,
                    changes,
                    scheduler);
            founders = new GossipFounders(
                    options.endpoint(),
                    byGossip.seeds(),
                    byGossip.voters(),
                    () -> Stream.concat(found.others().stream(), members.lastAsker().stream())
                            .distinct()
                            .toList());
        }
        this.bootstrap = new Bootstrap(options.endpoint(), founders, metadata, peerRpc, scheduler, fatal);
        this.rejoin = new Rejoin(
                this,
                lostState,
                options.endpoint(),
                () -> metadata.metadata().membership().counted(),
                members::others,
                peerRpc,
                scheduler,
                fatal);
        Supplier<List<PeerId>> others =
                () -> members.others().stream().map(PeerIds::of).toList();
        this.digests = new ReplicaDigests(
                options.endpoint(),
                members::all,
                options.digestEntries(),
                snapshotThread,
                ReplicaDigests.over(peerRpc, others),
                why -> {
                    folder.distrust();
                    fatal.stop(why);
                });
        this.levels = new NodeLevels(options.node(), options.levelMax(), heap, others, peerRpc);
        UnsafeRecovery unsafeRecovery =
                new UnsafeRecovery(options.endpoint(), metadata, members, membership, own, this::voteAsIfForgotten);
        RaftProcessors.register(
                server,
                rpcThreads,
                lostState,
                elections,
                this::serves,
                List.of(bootstrap, rejoin, digests, levels, members, unsafeRecovery));
        if (gossip != null) {
            server.registerProcessor(gossip.processor());
        }
        try {
            server.listen();
        } catch (IOException e) {
            close();
            throw new IOException(
                    "can't listen for other nodes at " + options.listen() + ": " + rootMessage(e)
                            + ". Is another node running there? Set listen.raft to a free address of this machine",
                    e);
        }
    }

    private void voteAsIfForgotten() {
        lostState.forced();
        folder.becomesIncomplete();
        rejoin.begin();
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    // ---- as the engine sees it

    @Override
    public void start(Listener listener) {
        this.listener = listener;
        if (gossip != null) {
            gossip.start();
        }
        if (metadata.metadata().membership().joined() && !elections.knowsVoters()) {
            members.join(() -> takePart(listener));
        } else {
            bootstrap.begin(() -> takePart(listener), member -> join(member, listener));
        }
    }

    private void join(String member, Listener listener) {
        members.heardOf(member);
        if (metadata.change(RaftMetadata::joining)) {
            members.join(() -> takePart(listener));
        }
    }

    /** The cluster is founded: this node is one of its voters, or was. */
    private synchronized void takePart(Listener listener) {
        if (closed) {
            return;
        }
        LogStateMachine fsm = new LogStateMachine(
                listener,
                this::clientEndpoint,
                this::afterApplying,
                snapshotThread,
                fatal,
                folder,
                lostState,
                elections,
                options.endpoint(),
                digests,
                options.levelMax(),
                new LeaderChanges(options.electionTimeoutMillis()),
                notices);
        machine = fsm;
        NodeOptions nodeOptions = nodeOptions(fsm);
        nodeOptions.setInitialConf(lastConfiguration());
        keepDescriptionsIn(folder.volatileFolder());
        NodeManager.getInstance().addAddress(self.getEndpoint());
        Node made = RaftServiceFactory.createRaftNode(ClusterNames.raftGroup(options.cluster()), self);
        boolean started = false;
        try {
            started = made.init(nodeOptions);
        } catch (IllegalStateException e) {
            LOG.error("JRaft can't start", e);
        } finally {
            if (!started) {
                made.shutdown(); // it has threads already
            }
        }
        if (!started) {
            fatal.stop("its log and its snapshots do not belong together. " + folder.remedy());
            return;
        }
        node = made;
        members.begin();
        autopilot.begin();
        if (recruiter != null) {
            recruiter.begin();
        }
        if (lostState.isLost()) {
            LOG.info(
                    folder.isOnDisk()
                            ? "Restarted without a complete log on disk. Getting the data from the leader."
                            : "Restarted with an empty log, as is normal with raft.log: memory. Getting the data from"
                                    + " the leader.");
            rejoin.begin();
        }
    }

    /**
     * What JRaft is to go by until the log says more. While two configurations both had a say it is both together: where
     * that matters, in an election, all of them have to agree anyway.
     */
    private Configuration lastConfiguration() {
        Configuration last = new Configuration();
        metadata.metadata().configuration().all().forEach(endpoint -> last.addPeer(PeerIds.of(endpoint)));
        metadata.metadata().configuration().learners().forEach(endpoint -> last.addLearner(PeerIds.of(endpoint)));
        return last;
    }

    /**
     * At SIGUSR2 JRaft describes itself in files, in the folder the process was started in if nobody says otherwise. It is
     * told once, before the first node of the process.
     */
    static void keepDescriptionsIn(Path folder) {
        for (String what : new String[] {"node.describe", "node.metrics", "thread.pool.metrics"}) {
            String property = "jraft.signal." + what + ".dir";
            if (System.getProperty(property) == null) {
                System.setProperty(property, folder.toAbsolutePath().toString());
            }
        }
    }

    private NodeOptions nodeOptions(LogStateMachine fsm) {
        RaftNodeOptions nodeOptions = new RaftNodeOptions(
                        options.cluster(), options.node(), elections, folder.isOnDisk())
                .with(options.transport().toNodes());
        nodeOptions.setFsm(fsm);
        nodeOptions.setNotices(notices);
        nodeOptions.setElectionTimeoutMs(options.electionTimeoutMillis());
        nodeOptions.setSnapshotIntervalSecs(0); // by size, not by time
        nodeOptions.setDisableCli(true);
        nodeOptions.setTimerPoolSize(2);
        nodeOptions.setRpcDefaultTimeout(2_000);
        nodeOptions.setLogUri(options.folder().toString());
        nodeOptions.setRaftMetaUri(options.folder().toString());
        nodeOptions.setSnapshotUri(folder.snapshots().toString());
        nodeOptions.setServiceFactory(new DefaultJRaftServiceFactory() {
            @Override
            public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
                return storage;
            }

            @Override
            public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
                return metadata;
            }
        });
        RaftOptions raftOptions = nodeOptions.getRaftOptions();
        raftOptions.setMaxElectionDelayMs(options.electionDelayMillisMax());
        raftOptions.setElectionHeartbeatFactor(HEARTBEATS_IN_ELECTION_TIMEOUT);
        raftOptions.setSync(folder.isOnDisk()); // of log and snapshots; the metadata is synced in any case
        raftOptions.setDisruptorBufferSize(4_096);
        raftOptions.setMaxReplicatorInflightMsgs(64);
        raftOptions.setMaxBodySize(256 << 10);
        raftOptions.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        return nodeOptions;
    }

    @Override
    public void append(long term, byte[] entry, Context context) {
        Node running = node;
        if (running == null) {
            context.failed();
            return;
        }
        Task task = new Task(ByteBuffer.wrap(entry), new LogStateMachine.Appended(context), term);
        try {
            running.apply(task);
        } catch (RuntimeException e) {
            LOG.warn("an entry could not be appended to the log", e);
            context.failed();
        }
    }

    @Override
    public void readIndex(ReadIndexCallback callback) {
        Node running = node;
        if (running == null) {
            callback.failed("the node is not running");
            return;
        }
        if (running.isLeader() && !serves()) {
            callback.failed("this node is the leader, but has not begun its epoch yet");
            return;
        }
        // A node that is stopping may both answer and throw.
        AtomicBoolean answered = new AtomicBoolean();
        try {
            running.readIndex(new byte[0], new ReadIndexClosure() {
                @Override
                public void run(Status status, long index, byte[] context) {
                    if (!answered.compareAndSet(false, true)) {
                        return;
                    }
                    if (status.isOk()) {
                        callback.caughtUp();
                    } else {
                        callback.failed(status.getErrorMsg());
                    }
                }
            });
        } catch (IllegalStateException e) {
            if (answered.compareAndSet(false, true)) {
                callback.failed(String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public boolean hasRoom() {
        return storage.bytes() < options.logBytesMax();
    }

    @Override
    public Memory memory() {
        return heap.now();
    }

    @Override
    public void askLevels(Consumer<List<NodeLevel>> told) {
        levels.ask(told);
    }

    @Override
    public void changeMembers(MemberChange change, Consumer<MemberOutcome> told) {
        changes.change(change, told);
    }

    /** Makes a snapshot when the log has grown long enough since the last one; notes when it has become whole. */
    private void afterApplying() {
        LogStateMachine fsm = machine;
        Node running = node;
        if (fsm != null && !lostState.isLost()) {
            folder.becomesWhole(
                    fsm.appliedIndex(), () -> Math.max(storage.getLastLogIndex(), fsm.snapshotIndex()), scheduler);
        }
        if (fsm != null && running != null) {
            fsm.snapshotIfDue(
                    running, storage, options.snapshotEntries(), options.snapshotBytes(), options.logBytesMax());
        }
    }

    // ---- as the node sees it

    /** What this node is in its cluster, in a word: leader, follower, or that it has lost its log. */
    public String role() {
        Node running = node;
        if (running == null && metadata.metadata().membership().joined() && !elections.knowsVoters()) {
            return "joining";
        }
        if (running == null) {
            return bootstrap.isFounded() ? "stopped" : "founding";
        }
        if (running.isLeader()) {
            return "leader";
        }
        Voters configuration = metadata.metadata().configuration();
        if (!configuration.members().contains(options.endpoint())) {
            return metadata.metadata().membership().counted() ? "removed" : "joining";
        }
        if (configuration.learners().contains(options.endpoint())) {
            return lostState.isLost() ? "rejoining" : "learner";
        }
        return lostState.isLost() ? "rejoining" : running.getLeaderId() == null ? "electing" : "follower";
    }

    /**
     * A member, as far as this node knows.
     *
     * @param who its name and endpoints; the name is its endpoint for nodes, and that for clients empty, where they are not
     *     known
     * @param role voter or learner; of a node of the settings that is none of both, "not a member now"
     */
    public record Listed(RaftMember who, String role) {}

    /** All members as far as this node knows, and the nodes of its settings that are none. */
    public List<Listed> members() {
        Voters configuration = metadata.metadata().configuration();
        Map<String, Listed> listed = new TreeMap<>();
        for (RaftMember member : options.members()) {
            listed.put(
                    member.raft(), new Listed(member, configuration.voters().isEmpty() ? "voter" : "not a member now"));
        }
        for (String raft : configuration.members()) {
            RaftMember member = members.at(raft);
            listed.put(
                    raft,
                    new Listed(
                            member == null ? new RaftMember(raft, "", raft) : member,
                            configuration.learners().contains(raft) ? "learner" : "voter"));
        }
        return List.copyOf(listed.values());
    }

    /** How large the log is, and how it is kept short; for the node's status. */
    public Map<String, Long> counters() {
        LogStateMachine fsm = machine;
        return fsm == null
                ? Map.of()
                : Map.of(
                        "log_bytes", storage.bytes(),
                        "log_entries", Math.max(0, storage.getLastLogIndex() - storage.getFirstLogIndex() + 1),
                        "snapshots", fsm.snapshotCount(),
                        "snapshot_millis", fsm.snapshotMillis());
    }

    /** The term as far as this node knows. */
    public long term() {
        return metadata.metadata().term();
    }

    /** The voters as far as this node knows, by where nodes reach them. */
    List<String> voters() {
        return metadata.metadata().configuration().all();
    }

    /** What JRaft has appended here. */
    LogStorage entries() {
        return storage;
    }

    /** Where clients reach the node with that Raft endpoint; null if that is not known. */
    private @Nullable String clientEndpoint(@Nullable PeerId peer) {
        RaftMember member = peer == null ? null : members.at(peer.getEndpoint().toString());
        return member == null ? null : member.client();
    }

    /** What membership needs of this log. */
    private final class OwnLog implements RaftMembership.Log {
        @Override
        public @Nullable Node node() {
            return node;
        }

        @Override
        public boolean serves() {
            return RaftLog.this.serves();
        }

        @Override
        public long appliedIndex() {
            LogStateMachine fsm = machine;
            return fsm == null ? 0 : fsm.appliedIndex();
        }

        @Override
        public void members(List<String> clients) {
            LogStateMachine fsm = machine;
            if (fsm != null) {
                fsm.members(clients);
            }
        }
    }

    // ---- new epochs, and voters without memory

    /** Whether this node, should it lead, may say how far the log is: not before it has begun its epoch, if it is to. */
    private boolean serves() {
        Listener told = listener;
        long term = metadata.metadata().term();
        return told != null && (!elections.wouldLeadByAll(term) || told.image().epoch() >= term);
    }

    @Override
    public void noteLongestTtl(long millis, Runnable then) {
        if (millis <= metadata.metadata().longestTtlMillis()) {
            then.run();
        } else {
            scheduler.schedule(0, () -> {
                if (metadata.change(old -> old.withAtLeast(0, millis))) {
                    then.run();
                }
            });
        }
    }

    @Override
    public @Nullable String leaderElsewhere() {
        Node running = node;
        if (running == null) {
            return "";
        }
        if (running.isLeader()) {
            return serves() ? null : ""; // nothing comes before the entry that begins its epoch
        }
        PeerId leader = running.getLeaderId();
        return leader == null ? "" : leader.getEndpoint().toString();
    }

    @Override
    public long knownIncarnation(String voter) {
        Listener told = listener;
        State.Rejoined rejoined = told == null ? null : told.image().rejoined(voter);
        return rejoined == null ? 0 : rejoined.incarnation();
    }

    @Override
    public boolean isMember(String endpoint) {
        return metadata.metadata().configuration().members().contains(endpoint) || changes.concerns(endpoint);
    }

    @Override
    public void append(String voter, long incarnation) {
        long term = metadata.metadata().term();
        append(
                term,
                ReplicatedLog.rejoinedEntry(voter, incarnation, term),
                () -> LOG.debug("{} is to say so again", voter));
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        handOver(); // while all else still works
        bootstrap.close();
        rejoin.close();
        autopilot.close();
        if (recruiter != null) {
            recruiter.close();
        }
        if (gossip != null) {
            gossip.close();
        }
        members.close();
        changes.close();
        scheduler.close();
        levels.close();
        peerRpc.shutdown();
        Node running = node;
        if (running != null) {
            running.shutdown();
            try {
                running.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            NodeManager.getInstance().removeAddress(self.getEndpoint());
            node = null;
        }
        server.shutdown();
        rpcThreads.shutdownNow();
        snapshotThread.shutdownNow();
        folder.close();
    }

    /**
     * Lets another node lead, if this one does, so that nobody has to wait for an election time-out when this one goes. To
     * JRaft a node that hands over is no leader any more; it has to be there until the other has got what it lacks, and
     * been told.
     *
     * @return whether this node led, and now follows another
     */
    public boolean handOver() {
        Node running = node;
        if (running == null || !running.isLeader()) {
            return false;
        }
        Status status = running.transferLeadershipTo(PeerId.ANY_PEER);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TRANSFER_MILLIS);
        while (status.isOk() && System.nanoTime() - end < 0) {
            PeerId leader = running.getLeaderId();
            if (running.getNodeState() == com.alipay.sofa.jraft.core.State.STATE_FOLLOWER
                    && leader != null
                    && !leader.isEmpty()) {
                return true;
            }
            if (running.getNodeState() == com.alipay.sofa.jraft.core.State.STATE_LEADER) {
                return false; // the other did not take over
            }
            try {
                TimeUnit.MILLISECONDS.sleep(HAND_OVER_POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }
}
