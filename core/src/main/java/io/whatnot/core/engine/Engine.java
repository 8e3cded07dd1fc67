package io.whatnot.core.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.AccessMemory;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.ingress.Admission;
import io.whatnot.core.engine.ingress.ControlHub;
import io.whatnot.core.engine.ingress.DirectCalls;
import io.whatnot.core.engine.ingress.LeaderLink;
import io.whatnot.core.engine.ingress.RequestHandler;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.leader.AccessBeginner;
import io.whatnot.core.engine.leader.ClusterClock;
import io.whatnot.core.engine.leader.ClusterTicker;
import io.whatnot.core.engine.leader.FeatureLevelCoordinator;
import io.whatnot.core.engine.leader.LeaderActivation;
import io.whatnot.core.engine.leader.MemoryLimit;
import io.whatnot.core.engine.leader.Proposer;
import io.whatnot.core.engine.leader.StoredTtl;
import io.whatnot.core.engine.leader.TtlSharing;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.engine.observe.ObserverFault;
import io.whatnot.core.engine.observe.Observers;
import io.whatnot.core.engine.observe.Observers.Observer;
import io.whatnot.core.engine.observe.QueueLog;
import io.whatnot.core.engine.observe.RecoveryProgress;
import io.whatnot.core.engine.observe.RequestStatistics;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.engine.read.LastKnownState;
import io.whatnot.core.engine.read.Reader;
import io.whatnot.core.engine.waits.WaitHistory;
import io.whatnot.core.engine.watch.Histories;
import io.whatnot.core.engine.watch.WatchControl;
import io.whatnot.core.engine.watch.WatchHub;
import io.whatnot.core.engine.watch.WatchSink;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.model.UnsupportedException;
import io.whatnot.core.protocol.EntryCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.UnsupportedLevelException;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.ClusterId;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.UnreadBytes;
import io.whatnot.core.wire.Wire;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node without its transport and consensus: connects the state machine to a log and to client streams.
 *
 * <p>{@link ControlHub} receives a request. {@link RequestHandler} checks it and, on a follower, forwards it through
 * {@link LeaderLink}. On the leader, {@link Proposer} puts it into an entry. On every node, the log passes the entry to
 * {@link #applied}, where the state machine executes it. The answer then goes to the caller, pushes go to the sessions
 * attached to this node, and events go to {@link WatchHub}. {@link Reader} handles reads.
 */
public final class Engine implements ReplicatedLog.Listener, AutoCloseable {
    /**
     * The configuration of an engine.
     *
     * @param clusterName the cluster's name; clients that expect a different name are refused
     * @param endpoint where clients reach this node
     * @param electionTimeoutMillis the log's election timeout
     * @param levelMax the newest supported {@link FeatureLevel}; a lower value emulates older software
     * @param historyEventsMax the maximum number of events kept for watchers, per namespace
     */
    public record Options(
            String clusterName, String endpoint, long electionTimeoutMillis, int levelMax, int historyEventsMax) {
        /** Creates options with the newest feature level and the default history size. */
        public Options(String clusterName, String endpoint, long electionTimeoutMillis) {
            this(
                    clusterName,
                    endpoint,
                    electionTimeoutMillis,
                    FeatureLevel.NEWEST,
                    Histories.Bounds.DEFAULT.eventsMax());
        }

        /** Returns a copy that supports feature levels only up to {@code newest}. */
        public Options withLevelMax(int newest) {
            return new Options(clusterName, endpoint, electionTimeoutMillis, newest, historyEventsMax);
        }
    }

    private final Options options;
    private final ReplicatedLog log;
    private final Scheduler scheduler;
    private final NamespaceStateMachine machine;
    private final Counters counters = new Counters();
    private final RequestStatistics requests = new RequestStatistics();
    private final UnreadBytes unread = new UnreadBytes(HeapBudget.own().unreadBytes());
    private final StoredTtl storedTtl;
    private final TtlSharing ttlSharing;
    private final LeaderActivation activation;
    private final AccessGate accessGate = new AccessGate();
    private final AccessBeginner accessBeginner;
    private final ClusterClock clock;
    private final ClusterTicker ticker;
    private final RecoveryProgress recovery;
    private final FeatureLevelCoordinator levelCoordinator;
    private final MemoryLimit memory;
    private final Proposer proposer;
    private final CatchUp catchUp;
    private final WaitHistory waits;
    private final LastKnownState lastKnown;
    private final Reader reader;
    private final LeaderLink link;
    private final ControlHub controlHub;
    private final WatchHub watchHub;
    private final DirectCalls directCalls;
    private final Executor watches;
    private volatile @Nullable KeyService keys;
    private volatile @Nullable QueueLog queueLog;
    private volatile @Nullable AuditTrail auditTrail;
    private volatile Observers observers = new Observers(counters, ObserverFault.NONE);
    private volatile long appliedIndex;
    /** See {@link #hideUntil}; 0 if nothing is hidden. */
    private volatile long hiddenUntilEpoch;

    /**
     * Creates an engine, which is idle until {@link #start} is called.
     *
     * @param log the log that the engine appends to and applies entries from
     * @param scheduler its clock and timer
     * @param reads where queries are answered
     * @param watches where watchers are served
     * @param peers how a follower reaches the leader
     */
    public Engine(
            Options options, ReplicatedLog log, Scheduler scheduler, Executor reads, Executor watches, Wire peers) {
        this.options = options;
        this.log = log;
        this.scheduler = scheduler;
        this.machine = new NamespaceStateMachine(Settings.DEFAULT, options.levelMax);
        this.clock = new ClusterClock(scheduler, options.electionTimeoutMillis);
        this.recovery = RecoveryProgress.loggedOn(reads);
        HeldStates heldStates = new HeldStates(scheduler);
        this.proposer = new Proposer(log, clock, scheduler);
        this.storedTtl = new StoredTtl(machine, log, scheduler);
        this.ttlSharing = new TtlSharing(machine, log, storedTtl, proposer, scheduler);
        this.ticker = new ClusterTicker(clock, proposer, scheduler);
        this.levelCoordinator =
                new FeatureLevelCoordinator(options.endpoint, options.levelMax, log, machine, proposer, scheduler);
        this.activation = new LeaderActivation(machine, log, storedTtl, levelCoordinator, scheduler, this::serve);
        this.accessBeginner = new AccessBeginner(accessGate, machine, log, proposer, scheduler);
        this.memory = new MemoryLimit(options.endpoint, log, scheduler);
        this.catchUp = new CatchUp(machine, log, scheduler, reads);
        this.waits = new WaitHistory(
                options.endpoint, machine.state(), HeapBudget.own().waitHistoryBytes(), InstantSource.system());
        this.lastKnown = new LastKnownState(
                machine, log, this::hasCaughtUp, scheduler, reads, options.levelMax, options.electionTimeoutMillis);
        this.reader = new Reader(machine, log, ticker, clock, heldStates, waits, catchUp, lastKnown, accessGate, reads);
        this.link = new LeaderLink(options.clusterName, log::clusterId, machine, peers, counters);
        RequestHandler handler = new RequestHandler(
                options.levelMax,
                machine,
                proposer,
                ticker,
                new Admission(scheduler),
                memory,
                ttlSharing,
                levelCoordinator,
                accessGate,
                log,
                link,
                () -> auditTrail);
        this.controlHub = new ControlHub(
                options.clusterName, log::clusterId, machine, handler, reader, catchUp, counters, scheduler, unread);
        this.directCalls = new DirectCalls(handler, reader, catchUp, counters, scheduler);
        this.watches = watches;
        this.watchHub = new WatchHub(
                options.clusterName,
                log::clusterId,
                machine,
                Histories.Bounds.DEFAULT.withEvents(options.historyEventsMax),
                heldStates,
                catchUp,
                accessGate,
                counters,
                scheduler,
                unread,
                watches);
    }

    /** Sets the log that records every change to a lock queue. Call before {@link #start}. */
    public void logQueues(QueueLog to) {
        queueLog = to;
    }

    /** Sets the audit trail. Call before {@link #start}. Nothing is recorded without access control. */
    public void audit(AuditTrail to) {
        auditTrail = to;
    }

    /** Enables tracing for requests whose clients ask for it. */
    public void trace(Tracing to) {
        controlHub.trace(to);
    }

    /**
     * Requires access control. This node serves no client until access control has started, and starts it if it is the
     * leader. Call before {@link #start}.
     */
    public void controlAccess(AccessMemory memory) {
        accessGate.require(memory);
    }

    /** Injects a fault into the observers of the state machine, for tests. Call before {@link #start}. */
    public void plant(ObserverFault fault) {
        observers = new Observers(counters, fault);
    }

    /** Starts applying entries and answering calls. */
    public void start() {
        log.start(this);
        catchUp.start();
        lastKnown.start();
    }

    /** Sends a request to the log, for code of this node; see {@link DirectCalls}. */
    public void submit(Request request, Peer peer, Answer.Sink sink) {
        directCalls.submit(request, peer, 0, sink);
    }

    /** Answers a query, linearizably or from this node's state, for code of this node. */
    public void read(Query query, boolean isLinearizable, Peer peer, Answer.Sink sink) {
        directCalls.read(query, isLinearizable, peer, sink);
    }

    /** Runs a task that makes several such calls, or calls for keys. They can then share an entry or a read index. */
    public void gather(Runnable calls) {
        directCalls.gather(calls);
    }

    /** Begins to serve a key namespace, and creates it if necessary. Call at most once, after {@link #start}. */
    public KeyService keys(String namespace) {
        if (keys != null) {
            throw new IllegalStateException("a node serves only one key namespace");
        }
        KeyService service = new KeyService(namespace, new KeyNode(), directCalls, scheduler, watches);
        keys = service;
        service.leaderIsKnown(!controlHub.leader().getEndpoint().isEmpty());
        service.start();
        return service;
    }

    /** A client in this process opens a control stream. */
    public FrameListener<V1.ControlFrame> control(FrameStream<V1.ControlReply> stream) {
        return control(stream, Peer.HERE);
    }

    /** A client opens a control stream. */
    public FrameListener<V1.ControlFrame> control(FrameStream<V1.ControlReply> stream, Peer peer) {
        return new FirstFrameTimeout<>(controlHub.open(stream, peer), stream, scheduler, counters);
    }

    /** A client in this process opens a watch stream. */
    public FrameListener<V1.WatchFrame> watch(FrameStream<V1.WatchReply> stream) {
        return watch(stream, Peer.HERE);
    }

    /** A client opens a watch stream. */
    public FrameListener<V1.WatchFrame> watch(FrameStream<V1.WatchReply> stream, Peer peer) {
        return new FirstFrameTimeout<>(watchHub.open(stream, peer), stream, scheduler, counters);
    }

    /** Starts a watch for code of this node. The sink hears that it has started, or why not. */
    public WatchControl watch(V1.StartWatch start, Peer peer, WatchSink sink) {
        return watchHub.watch(start, peer, sink);
    }

    /** Tracks the bytes that clients have not read. Code that answers outside this engine's streams must use it too. */
    public UnreadBytes unread() {
        return unread;
    }

    /** Counts a client that the transport refused because the connection limit was reached. */
    public void connectionRefused() {
        counters.count(Counter.CONNECTIONS_REFUSED);
    }

    /** Counts a stream that the transport closed because of a malformed or oversized frame. */
    public void streamBroken() {
        counters.count(Counter.STREAMS_BROKEN);
    }

    /** Counts a call that was refused because it was not authenticated. */
    public void callRefused() {
        counters.count(Counter.CALLS_UNAUTHENTICATED);
    }

    /** Counts a login that was refused for a wrong name or password, or for too many attempts. */
    public void loginRefused() {
        counters.count(Counter.LOGINS_REFUSED);
    }

    /** How many clients' and followers' streams are open for requests. */
    public int connectionCount() {
        return controlHub.connectionCount();
    }

    /** This node's status, without the cluster members, which the caller must add. */
    public V1.StatusReply.Builder status() {
        State state = machine.state();
        V1.Leader leader = controlHub.leader();
        V1.StatusReply.Builder status = StatusFigures.of(state)
                .setCluster(options.clusterName)
                .setClusterId(ClusterId.text(log.clusterId()))
                .setLeader(leader)
                .setWaitsFor(log.waitsFor())
                .setRole(leader.getHere() ? "leader" : leader.getEndpoint().isEmpty() ? "no leader known" : "follower")
                .setTerm(ticker.term())
                .setAppliedIndex(appliedIndex)
                .setRecoveryLeftMillis(RecoveryProgress.leftMillis(state, timeMillis()))
                .setRecoveryBoundMillis(ttlSharing.recoveryBoundMillis())
                .setStateBytesMax(Math.min(state.settings().stateBytesMax(), memory.stateBytesMax()))
                .setFeatureLevelMax(options.levelMax)
                .setConnections(controlHub.connectionCount())
                .setWatches(watchHub.watchCount());
        lastKnown.describe(status);
        KeyService service = keys;
        return status.putAllCounters(counters.all())
                .putCounters("commits", requests.commits().count())
                .putCounters("commit_micros", requests.commits().sumMicros())
                .putCounters("key_watches", service == null ? 0 : service.watchCount())
                .putCounters("watches_behind", watchHub.behindCount())
                .putCounters("watch_revisions_behind", watchHub.revisionsBehind());
    }

    /** The cluster time: exact on the leader, and that of the last applied entry on other nodes. */
    public long timeMillis() {
        return Math.max(clock.now(), machine.state().timeMillis());
    }

    /** Statistics of the requests that this node has proposed. */
    public RequestStatistics requests() {
        return requests;
    }

    /** Whether this node has applied all entries that were committed when it started. */
    public boolean hasCaughtUp() {
        return catchUp.has(0);
    }

    /** A human-readable reason why this node cannot serve clients now; empty if it can. */
    public Optional<String> problem() {
        boolean knowsLeader = !controlHub.leader().getEndpoint().isEmpty();
        String waitsFor = log.waitsFor();
        if (!knowsLeader && !waitsFor.isEmpty()) {
            return Optional.of(waitsFor);
        }
        if (knowsLeader && !log.hasReplica()) {
            return Optional.empty();
        }
        if (!hasCaughtUp()) {
            return Optional.of("it has started and has not caught up with the other nodes yet");
        }
        if (!knowsLeader) {
            return Optional.of("it knows no leader: too few nodes can reach each other, or they are electing one");
        }
        return machine.state().isRecovering()
                ? Optional.of("the cluster has lost its memory, and waits for clients to reclaim their leases")
                : Optional.empty();
    }

    /** This node's current state. */
    public State state() {
        return machine.state();
    }

    /** The state that logins are checked against: the current one, or a newer one from disk while there is no leader. */
    public State lastKnownState() {
        return lastKnown.newest();
    }

    // ---- from the log

    @Override
    public void applied(long index, ByteString entry, ReplicatedLog.@Nullable Context context) {
        // The leader decoded the requests on receipt. Its entry equals the entry that the other nodes decode.
        Entry decoded = context instanceof Proposer.Batch own ? own.entry() : decode(index, entry);
        Applied applied = machine.apply(decoded);
        appliedIndex = index;
        lastKnown.applied(index);
        State state = machine.state();
        counters.count(Counter.ENTRIES_APPLIED);
        counters.add(Counter.REQUESTS_APPLIED, decoded.requests().size());
        if (hiddenUntilEpoch != 0) {
            if (state.epoch() >= hiddenUntilEpoch) {
                hiddenUntilEpoch = 0;
                skippedTo(index, state);
            }
            return;
        }
        observers.tell(
                Observer.WATCHES, index, applied, () -> watchHub.applied(applied), () -> watchHub.restored(state));
        // Before the answers, so that a client finds its own wait.
        observers.tell(
                Observer.WAITS,
                index,
                applied,
                () -> waits.applied(applied, state, !hasCaughtUp()),
                () -> waits.skippedTo(state, !hasCaughtUp()));
        controlHub.holdReplies();
        if (context instanceof Proposer.Batch batch) {
            observers.tell(
                    Observer.ANSWERS,
                    index,
                    applied,
                    () -> batch.applied(applied.results(), applied.timeMillis()),
                    batch::failed);
        }
        observers.tell(
                Observer.PUSHES, index, applied, () -> controlHub.applied(applied), () -> controlHub.restored(state));
        controlHub.sendReplies();
        if (context instanceof Proposer.Batch batch) {
            Runnable count = () -> requests.applied(decoded.requests(), applied, batch.ageNanos());
            observers.tell(Observer.STATISTICS, index, applied, count, () -> {}); // missed counts stay lost
        }
        QueueLog steps = queueLog;
        if (steps != null) {
            observers.tell(
                    Observer.QUEUE_LOG,
                    index,
                    applied,
                    () -> {
                        if (!steps.applied(index, decoded, applied)) {
                            counters.count(Counter.QUEUE_LOG_LEFT_OUT);
                        }
                    },
                    () -> {
                        steps.leaveOut();
                        counters.count(Counter.QUEUE_LOG_LEFT_OUT);
                    });
        }
        AuditTrail trail = auditTrail;
        if (trail != null) {
            observers.tell(
                    Observer.AUDIT,
                    index,
                    applied,
                    () -> {
                        if (!trail.applied(decoded, applied, state.access())) {
                            counters.count(Counter.AUDIT_LEFT_OUT);
                        }
                    },
                    () -> {
                        trail.leaveOut(applied.senders().size());
                        counters.count(Counter.AUDIT_LEFT_OUT);
                    });
        }
        if (!applied.accessChanges().isEmpty()) {
            Runnable tell = () -> accessGate.remember(state);
            observers.tell(Observer.ACCESS, index, applied, tell, tell);
        }
        withKeys(service -> service.executed(decoded.requests(), applied.results()));
        tellOfState(index, applied, state);
    }

    private Entry decode(long index, ByteString entry) {
        try {
            return EntryCodec.decode(entry);
        } catch (UnsupportedException e) {
            throw new UnsupportedLevelException("entry " + index + " is from a newer version: " + e.getMessage()
                    + "; the software of this node supports feature levels up to " + options.levelMax
                    + ": start the node with a newer version");
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "this node's software can't read entry " + index + " of the log, although the leader accepted it: "
                            + e.getMessage()
                            + "; start this node with the version that the other nodes run",
                    e);
        }
    }

    /** Notifies the observers that need only the current state. */
    private void tellOfState(long index, Applied applied, State state) {
        Runnable reads = () -> catchUp.applied(state);
        Runnable deadlines = () -> ticker.applied(RecoveryProgress.nextTickMillis(state));
        observers.tell(Observer.READS, index, applied, reads, reads);
        KeyService service = keys;
        if (service != null) {
            observers.tell(
                    Observer.KEYS,
                    index,
                    applied,
                    () -> service.applied(state, applied),
                    () -> service.restored(state));
        }
        observers.tell(Observer.DEADLINES, index, applied, deadlines, deadlines);
        observers.tell(Observer.LEADERSHIP, index, applied, activation::applied, activation::applied);
        if (hasCaughtUp()) {
            recovery.applied(state);
        }
    }

    @Override
    public void leading(long term, ReplicatedLog.@Nullable Reforming reforming) {
        link.leaderIs(null);
        lastKnown.knowsLeader(true);
        activation.begin(term, reforming);
    }

    @Override
    public void hideUntil(long epoch) {
        if (machine.state().epoch() < epoch) {
            hiddenUntilEpoch = epoch;
            catchUp.undo();
        }
    }

    @Override
    public boolean isServing() {
        return activation.isServing();
    }

    /** Starts serving clients as the leader of the given term. */
    private void serve(long term) {
        State state = machine.state();
        catchUp.done(); // a leader has applied all earlier entries
        // The time of a new cluster begins with 1: 0 stands for none.
        ticker.start(term, Math.max(1, state.timeMillis()), RecoveryProgress.nextTickMillis(state));
        levelCoordinator.start(term);
        accessBeginner.start(term);
        memory.start(term);
        waits.leaderIsKnown(true);
        ttlSharing.start(term);
        controlHub.leaderIs(V1.Leader.newBuilder()
                .setEndpoint(options.endpoint)
                .setHere(true)
                .build());
        withKeys(service -> service.leaderIsKnown(true));
    }

    @Override
    public void following(@Nullable String leader) {
        activation.end();
        levelCoordinator.stop();
        accessBeginner.stop();
        memory.stop();
        ttlSharing.stop();
        ticker.stop();
        lastKnown.knowsLeader(leader != null);
        link.leaderIs(leader);
        waits.leaderIsKnown(leader != null);
        controlHub.leaderIs(
                V1.Leader.newBuilder().setEndpoint(leader == null ? "" : leader).build());
        withKeys(service -> service.leaderIsKnown(leader != null));
    }

    private void withKeys(Consumer<KeyService> action) {
        KeyService service = keys;
        if (service != null) {
            action.accept(service);
        }
    }

    @Override
    public void members(List<String> endpoints) {
        controlHub.membersAre(endpoints);
        watchHub.membersAre(endpoints);
    }

    @Override
    public long coveredRevision() {
        return storedTtl.coveredRevision();
    }

    @Override
    public boolean has(ReplicatedLog.SessionKey session) {
        return machine.state().sessions().get(session.secret()) != null;
    }

    @Override
    public void died(ReplicatedLog.SessionKey session) {
        Session open = machine.state().sessions().get(session.secret());
        if (open != null) {
            proposer.close(open.id());
        }
    }

    @Override
    public State image() {
        return machine.state();
    }

    @Override
    public void restored(long index, State state) {
        machine.restore(state);
        lastKnown.applied(index);
        appliedIndex = index;
        if (hiddenUntilEpoch == 0) {
            skippedTo(index, state);
        }
    }

    /** Tells the observers of a state whose entries they have not seen. */
    private void skippedTo(long index, State state) {
        observers.recover(Observer.WATCHES, index, () -> watchHub.restored(state));
        observers.recover(Observer.WAITS, index, () -> waits.skippedTo(state, !hasCaughtUp()));
        observers.recover(Observer.PUSHES, index, () -> controlHub.restored(state));
        observers.recover(Observer.READS, index, () -> catchUp.applied(state));
        observers.recover(Observer.KEYS, index, () -> withKeys(service -> service.restored(state)));
        observers.recover(Observer.DEADLINES, index, () -> ticker.applied(RecoveryProgress.nextTickMillis(state)));
        observers.recover(Observer.LEADERSHIP, index, activation::applied);
        observers.recover(Observer.ACCESS, index, () -> accessGate.remember(state));
    }

    @Override
    public ReplicatedLog.StoredUsers storedUsers() {
        return accessGate.storedUsers(options.endpoint);
    }

    /** Stops the engine. Calls in flight are not answered. */
    @Override
    public void close() {
        withKeys(KeyService::close);
        catchUp.close();
        lastKnown.close();
        log.close();
        activation.end();
        levelCoordinator.stop();
        accessBeginner.stop();
        memory.stop();
        ttlSharing.stop();
        ticker.stop();
        link.leaderIs(null);
    }

    private final class KeyNode implements KeyService.Node {
        @Override
        public State state() {
            return machine.state();
        }

        @Override
        public boolean hasCaughtUp() {
            return Engine.this.hasCaughtUp();
        }

        @Override
        public Result.@Nullable Refused obstacle() {
            if (!hasCaughtUp()) {
                return catchUp.refusal(0);
            }
            return accessGate.isClosed(machine.state())
                    ? (Result.Refused) Answer.accessAwaited().result()
                    : null;
        }

        @Override
        public String leader() {
            return controlHub.leader().getEndpoint();
        }

        @Override
        public long term() {
            return log.term();
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public boolean isFull() {
            State state = machine.state();
            return state.isFull() || !memory.allHaveRoomForElements(state);
        }

        @Override
        public long electionTimeoutMillis() {
            return options.electionTimeoutMillis;
        }
    }
}
