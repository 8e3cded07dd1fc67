package io.whatnot.node.raft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.time.Waits;
import io.whatnot.node.net.LoopScheduler;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.Threads;
import io.whatnot.node.raft.jraft.EarlyElection;
import io.whatnot.node.raft.jraft.JRaftFollower;
import io.whatnot.node.raft.jraft.JRaftNodes;
import io.whatnot.node.raft.jraft.JRaftOptions;
import io.whatnot.node.raft.jraft.JRaftQueues;
import io.whatnot.node.raft.jraft.RaftProcessors;
import io.whatnot.node.raft.jraft.ReadIndexProcessor;
import io.whatnot.node.raft.log.ReplicaStore;
import io.whatnot.node.raft.log.SizedLogStorage;
import io.whatnot.node.raft.transport.CommitNotices;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a JRaft node, and all that needs only Raft: appends, read indexes, snapshots, digests, feature levels and
 * early elections. {@link ReplicaStore} and {@link ReplicaRules} have what depends on the kind of cluster.
 */
public final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private final ReplicaOptions options;
    private final ReplicaStore store;
    private final SizedLogStorage storage;
    private final ReplicaRules rules;
    private final RaftPort port;
    private final FatalError fatal;
    private final ExecutorService snapshotThread =
            Executors.newSingleThreadExecutor(Threads.named("whatnot-snapshot-"));
    /** Null with the log on disk, whose appends and reads wait. */
    private final @Nullable JRaftQueues queues;

    /** For elections and slow answers. They wait for JRaft's lock, which a full heap can leave held, so no later replica has this thread. */
    private final SystemScheduler scheduler = new SystemScheduler("whatnot-raft");

    private final LoopScheduler onLoop;
    private final CommitNotices notices;
    private final HeapGauge heap;
    private final LeaderChanges leaderChanges;
    private final ReplicaDigests digests;
    private final UserLists users;
    private final NodeLevels levels;
    private final EarlyCommits earlyCommits;
    private final ReadIndexes reads;
    private final List<RpcProcessor<?>> processors;
    private volatile ReplicatedLog.@Nullable Listener listener;
    private volatile @Nullable LogStateMachine machine;
    private volatile @Nullable Node node;
    private volatile boolean stopping;
    private volatile boolean hangs;

    /**
     * Registers with the port. JRaft does not run yet.
     *
     * @param peers the client for Whatnot's own requests; the caller shuts it down
     */
    public Replica(
            ReplicaOptions options,
            ReplicaStore store,
            ReplicaRules rules,
            RaftPort port,
            RaftRpcClient peers,
            FatalError fatal) {
        this.options = options;
        this.store = store;
        this.storage = store.storage();
        this.rules = rules;
        this.port = port;
        this.fatal = fatal;
        this.queues = store.isOnDisk() ? null : new JRaftQueues(port.loop(), store::isWritingMetadata);
        this.onLoop = port.loop().use();
        this.notices = new CommitNotices(onLoop);
        this.heap = new HeapGauge(store.isOnDisk() ? 0 : options.logHeapBytes(), options.ownsHeap(), this::stateBytes);
        this.leaderChanges = new LeaderChanges(options.electionTimeoutMillis());
        this.digests = new ReplicaDigests(
                rules.self(),
                rules::members,
                options.digestEntries(),
                snapshotThread,
                this::isLogShort,
                ReplicaDigests.over(peers, this::others),
                why -> {
                    store.distrust();
                    fatal.stop(why);
                });
        this.users = new UserLists(rules.self(), rules::keepersOfUsers, () -> listener, peers);
        this.earlyCommits = new EarlyCommits(rules.self(), rules::configuration, store.isOnDisk());
        this.reads = new ReadIndexes(this::node, this::serves, rules, earlyCommits, port, peers.timers());
        this.levels = new NodeLevels(
                rules.name(), options.levelMax(), heap, this::coveredRevision, this::others, peers, users::own);
        RaftRpcServer server = port.server();
        EarlyElection early = new EarlyElection(
                rules.self(),
                new JRaftFollower(rules.self(), () -> stopping ? null : node, rules, server, peers),
                scheduler,
                options.electionTimeoutMillis());
        server.onLeaderStreamClosed(early::streamClosed);
        server.handleOnEventLoop(this::isQuick);
        server.handleAside(this::mayWait);
        this.processors = RaftProcessors.register(
                server,
                port.threads(),
                rules,
                early,
                () -> stopping,
                List.of(digests, levels, new ReadIndexProcessor(port.threads(), reads)));
    }

    private List<PeerId> others() {
        return rules.members().stream()
                .filter(member -> !member.equals(rules.self()))
                .map(PeerIds::of)
                .toList();
    }

    private long stateBytes() {
        State state = state();
        return state == null ? 0 : state.bytes();
    }

    private long coveredRevision() {
        ReplicatedLog.Listener told = listener;
        return told == null ? 0 : told.coveredRevision();
    }

    // ---- start and stop

    /** Sets the engine. Other nodes may ask it for its users before JRaft starts. */
    public void attach(ReplicatedLog.Listener listener) {
        this.listener = listener;
    }

    /**
     * Starts JRaft. Returns false after a fatal error.
     *
     * @param initial the configuration until the log has one
     * @param appliedBefore the engine's state has all entries up to this one already
     */
    public boolean start(String group, Configuration initial, long appliedBefore) {
        ReplicatedLog.Listener engine = Objects.requireNonNull(listener);
        LogStateMachine fsm = new LogStateMachine(
                engine,
                appliedBefore,
                rules,
                store,
                this::afterApplying,
                snapshotThread,
                this::isLogShort,
                fatal,
                digests,
                options.levelMax(),
                leaderChanges,
                notices);
        machine = fsm;
        RaftNodeOptions nodeOptions = port.options(rules.name(), rules, store.isOnDisk());
        JRaftOptions.configure(
                nodeOptions,
                store,
                PeerIds.of(rules.self()).getEndpoint(),
                options.levelMax(),
                queues,
                options.electionTimeoutMillis(),
                options.electionDelayMillisMax());
        nodeOptions.setFsm(fsm);
        nodeOptions.setNotices(notices);
        nodeOptions.setOutgoingEntries(earlyCommits::sending);
        nodeOptions.setLoop(port.loop());
        nodeOptions.setScheduler(scheduler);
        // A leader serves nobody until it has applied all entries, so let another node win. If none can, little time is
        // lost: without a leader nothing more is committed, so this node finishes and then asks for votes.
        nodeOptions.setReadyToLead(() -> !fsm.isApplying());
        // Heartbeats need none of the node's locks. Those of a leader that hangs would prevent an election for ever.
        nodeOptions.setSilent(() -> hangs || rules.hangs());
        nodeOptions.setInitialConf(initial);
        Node started = JRaftNodes.start(
                group, PeerIds.of(rules.self()), nodeOptions, store.volatileFolder(), options.ownsHeap(), queues);
        if (started == null) {
            fatal.stop("its log and its snapshots do not belong together. " + store.remedy());
            return false;
        }
        fsm.started();
        node = started;
        return true;
    }

    /** From now on this member refuses to take over, because it is about to be closed. */
    public void beginToStop() {
        stopping = true;
    }

    /** Stops JRaft, and waits for it. The store then has every entry that this member has acknowledged or applied. */
    @Override
    public void close() {
        stop(JRaftNodes::stop);
    }

    /**
     * Like {@link #close}, but gives up after this time, because JRaft waits for ever for a thread that has died. Returns
     * whether it has stopped, with a state that is whole.
     */
    public boolean closeWithin(Duration time) {
        stop(running -> {
            CountDownLatch over = new CountDownLatch(1);
            Runnable stop = () -> {
                try {
                    JRaftNodes.stop(running);
                } finally {
                    over.countDown();
                }
            };
            Threads.named("whatnot-stop-").newThread(stop).start();
            hangs = !Waits.uninterruptibly(over, time);
        });
        LogStateMachine fsm = machine;
        return !hangs && (fsm == null || !fsm.isHalfApplied());
    }

    private void stop(Consumer<Node> how) {
        stopping = true;
        Node running = node;
        if (running != null) {
            how.accept(running);
            node = null;
        }
        processors.forEach(port.server()::unregisterProcessor);
        scheduler.schedule(0, scheduler::close); // an interrupt would fail a write of the metadata
        snapshotThread.shutdownNow();
        onLoop.close();
        if (queues != null) {
            queues.close();
        }
    }

    // ---- for the engine; see ReplicatedLog

    public void append(long term, byte[] entry, ReplicatedLog.Context context) {
        Node running = node;
        if (running == null) {
            context.failed();
            return;
        }
        Task task = new Task(ByteBuffer.wrap(entry), new LogStateMachine.Appended(context), term);
        try {
            running.apply(task);
        } catch (RuntimeException e) {
            if (!stopping) { // JRaft throws while it stops
                LOG.warn("an entry could not be appended to the log", e);
            }
            context.failed();
        }
    }

    public void readIndex(ReplicatedLog.ReadIndexCallback callback) {
        reads.ask(callback);
    }

    /**
     * Whether a heartbeat is unlikely to wait in JRaft. It may wait if the log is on disk, if a term or a vote must be
     * saved, or if the apply thread is far behind. A write that starts just after this check can still delay it.
     */
    public boolean isQuick(AppendEntriesRequest heartbeat) {
        LogStateMachine fsm = machine;
        return !store.isOnDisk()
                && !store.isWritingMetadata()
                && heartbeat.getTerm() == rules.term()
                && fsm != null
                && heartbeat.getCommittedIndex() - fsm.appliedIndex() < JRaftOptions.QUEUE_SIZE / 2;
    }

    /** Whether entries would wait for a term or a vote to be saved, or for room in the queue of commits. */
    private boolean mayWait(AppendEntriesRequest entries) {
        return store.isWritingMetadata()
                || entries.getTerm() > rules.term()
                || entries.getCommittedIndex() - appliedIndex() >= JRaftOptions.QUEUE_SIZE / 2;
    }

    public boolean hasRoom() {
        return storage.bytes() < options.logBytesMax();
    }

    /**
     * Whether a snapshot may take its time. The log holds about twice {@code snapshotBytes} when a snapshot begins, and
     * is full at three times or more. If it grows fast, the snapshot must hurry, because only its end shortens the log.
     */
    private boolean isLogShort() {
        return storage.bytes() < 5 * options.snapshotBytes() / 2;
    }

    public ReplicatedLog.Memory memory() {
        return heap.now();
    }

    public void askLevels(Consumer<List<ReplicatedLog.NodeLevel>> told) {
        levels.ask(told);
    }

    public void askUsers(Consumer<List<ReplicatedLog.StoredUsers>> told) {
        users.ask(told);
    }

    /** Tells the engine the members' endpoints for clients. */
    public void members(List<String> clients) {
        LogStateMachine fsm = machine;
        if (fsm != null) {
            fsm.members(clients);
        }
    }

    private void afterApplying() {
        reads.applied(appliedIndex());
        rules.applied();
        LogStateMachine fsm = machine;
        Node running = node;
        if (fsm != null && running != null) {
            fsm.snapshotIfDue(
                    running, storage, options.snapshotEntries(), options.snapshotBytes(), options.logBytesMax());
        }
    }

    // ---- what it knows

    /** Null while JRaft is not running. */
    public @Nullable Node node() {
        return node;
    }

    /** The engine's state; null before {@link #attach}. */
    public @Nullable State state() {
        ReplicatedLog.Listener told = listener;
        return told == null ? null : told.image();
    }

    /** See {@link ReplicaRules#serves}. */
    public boolean serves() {
        State state = state();
        return state != null && rules.serves(state);
    }

    /** The leader that the engine knows. It is this member only after it has committed an entry of its term. */
    public @Nullable String leader() {
        LogStateMachine fsm = machine;
        return fsm == null ? null : fsm.leader();
    }

    /** The last entry that the engine has applied or restored. It gets no configurations. */
    public long appliedIndex() {
        LogStateMachine fsm = machine;
        return fsm == null ? 0 : fsm.appliedIndex();
    }

    /** The last entry that is in a snapshot. */
    public long snapshotIndex() {
        LogStateMachine fsm = machine;
        return fsm == null ? 0 : fsm.snapshotIndex();
    }

    /** Returns log size and snapshot counters for the node's status. */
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

    /** When this node learned of the latest leader, in milliseconds since 1970; 0 if it has known none. */
    public long leaderSinceMillis() {
        return leaderChanges.sinceMillis();
    }
}
