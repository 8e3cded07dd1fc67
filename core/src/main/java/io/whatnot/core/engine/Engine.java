package io.whatnot.core.engine;

import com.google.protobuf.ByteString;
import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.AccessMemory;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.engine.cache.CacheHistory;
import io.whatnot.core.engine.ingress.ControlHub;
import io.whatnot.core.engine.ingress.DirectCalls;
import io.whatnot.core.engine.ingress.EarlyAnswers;
import io.whatnot.core.engine.ingress.LeaderLink;
import io.whatnot.core.engine.ingress.RequestHandler;
import io.whatnot.core.engine.keys.KeyService;
import io.whatnot.core.engine.leader.LeaderTerm;
import io.whatnot.core.engine.leader.Leadership;
import io.whatnot.core.engine.leader.NodeParts;
import io.whatnot.core.engine.leader.StoredTtl;
import io.whatnot.core.engine.observe.AuditTrail;
import io.whatnot.core.engine.observe.ObserverFault;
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
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Settings;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.session.Session;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.UnreadBytes;
import io.whatnot.core.wire.Wire;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A node without its transport and consensus: connects the state machine to a log and to client streams.
 *
 * <p>{@link ControlHub} receives a request. {@link RequestHandler} checks it and, on a follower, forwards it through
 * {@link LeaderLink}. On the leader, the {@link LeaderTerm} puts it into an entry. On every node, the log passes the
 * entry to the {@link Applier}, where the state machine executes it. The answer then goes to the caller, pushes go to the
 * sessions attached to this node, and events go to {@link WatchHub}. {@link Reader} handles reads.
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
    private final Executor watches;
    private final NamespaceStateMachine machine;
    private final Counters counters = new Counters();
    private final RequestStatistics requests = new RequestStatistics();
    private final UnreadBytes unread = new UnreadBytes(HeapBudget.own().unreadBytes());
    private final AccessGate accessGate = new AccessGate();
    private final StoredTtl storedTtl;
    private final Leadership leadership;
    private final CatchUp catchUp;
    private final WaitHistory waits;
    private final LastKnownState lastKnown;
    private final LeaderLink link;
    private final ControlHub controlHub;
    private final WatchHub watchHub;
    private final DirectCalls directCalls;
    private final Applier applier;
    private final NodeView view;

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
        this.storedTtl = new StoredTtl(machine, log, scheduler);
        CacheHistory caches = new CacheHistory(machine.state());
        NodeParts node = new NodeParts(
                options.endpoint,
                options.levelMax,
                options.electionTimeoutMillis,
                machine,
                log,
                scheduler,
                reads,
                storedTtl,
                accessGate,
                caches,
                this::auditTrail);
        this.leadership = new Leadership(node, new Role());
        HeldStates heldStates = new HeldStates(scheduler);
        this.catchUp = new CatchUp(machine, log, scheduler, reads);
        this.waits = new WaitHistory(
                options.endpoint, machine.state(), HeapBudget.own().waitHistoryBytes(), InstantSource.system());
        this.lastKnown = new LastKnownState(
                machine, log, this::hasCaughtUp, scheduler, reads, options.levelMax, options.electionTimeoutMillis);
        Reader reader = new Reader(machine, log, leadership, heldStates, waits, catchUp, lastKnown, accessGate, reads);
        this.link = new LeaderLink(options.clusterName, log::clusterId, machine, peers, counters);
        EarlyAnswers early = new EarlyAnswers(log);
        RequestHandler handler =
                new RequestHandler(options.levelMax, machine, leadership, accessGate, log, link, early);
        this.controlHub = new ControlHub(
                options.clusterName,
                log::clusterId,
                this::isFull,
                machine,
                handler,
                reader,
                catchUp,
                counters,
                scheduler,
                unread);
        this.directCalls = new DirectCalls(handler, reader, catchUp, counters, scheduler);
        this.watches = watches;
        this.watchHub = new WatchHub(
                options.clusterName,
                log::clusterId,
                machine,
                Histories.Bounds.DEFAULT.withEvents(options.historyEventsMax),
                HeapBudget.own(),
                catchUp,
                accessGate,
                counters,
                scheduler,
                unread,
                watches);
        Parts parts = new Parts(
                log,
                machine,
                counters,
                requests,
                accessGate,
                storedTtl,
                leadership,
                catchUp,
                lastKnown,
                waits,
                controlHub,
                early,
                watchHub,
                caches,
                options.clusterName,
                options.levelMax,
                options.electionTimeoutMillis);
        this.applier = new Applier(parts, scheduler, RecoveryProgress.loggedOn(reads));
        this.view = new NodeView(parts, applier);
    }

    private boolean isFull() {
        State state = machine.state();
        return state.isFull() || !leadership.memory().allHaveRoomForElements(state);
    }

    private @Nullable AuditTrail auditTrail() {
        return applier.auditTrail();
    }

    /** Sets the log that records every change to a lock queue. Call before {@link #start}. */
    public void logQueues(QueueLog to) {
        applier.logQueues(to);
    }

    /** Sets the audit trail. Call before {@link #start}. Nothing is recorded without access control. */
    public void audit(AuditTrail to) {
        applier.audit(to);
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
        applier.plant(fault);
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
        if (applier.keys() != null) {
            throw new IllegalStateException("a node serves only one key namespace");
        }
        KeyService service = new KeyService(namespace, view, directCalls, scheduler, watches);
        applier.serveKeys(service);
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
        return view.status();
    }

    /** The cluster time: exact on the leader, and that of the last applied entry on other nodes. */
    public long timeMillis() {
        return view.timeMillis();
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
        return view.problem();
    }

    /** This node's current state. */
    public State state() {
        return machine.state();
    }

    /** The state that logins are checked against: the current one, or a newer one from disk while there is no leader. */
    public State lastKnownState() {
        return lastKnown.newest();
    }

    /** Whether {@link #lastKnownState} may be older than what this node knew before its start. */
    public boolean isReplaying() {
        return !hasCaughtUp() && lastKnown.replayed() == null;
    }

    /** Runs a task when this node has applied all that is committed now, or has failed to learn what that is. The task must not block. */
    public void afterReadIndex(Runnable task) {
        log.readIndex(new ReplicatedLog.ReadIndexCallback() {
            @Override
            public void caughtUp() {
                task.run();
            }

            @Override
            public void failed(String why) {
                task.run();
            }
        });
    }

    // ---- from the log

    @Override
    public void applied(long index, ByteString entry, ReplicatedLog.@Nullable Context context) {
        applier.applied(index, entry, context);
    }

    @Override
    public void restored(long index, State state) {
        applier.restored(index, state);
    }

    @Override
    public void hideUntil(long epoch) {
        applier.hideUntil(epoch);
    }

    @Override
    public void leading(long term, ReplicatedLog.@Nullable Reforming reforming) {
        leadership.leading(term, reforming);
    }

    @Override
    public void following(@Nullable String leader) {
        leadership.following(leader);
    }

    /** Whether this node may answer for the cluster. False for a leader that must still begin a new epoch. */
    public boolean isServing() {
        return !leadership.awaitsEpoch();
    }

    @Override
    public void members(List<String> endpoints) {
        controlHub.membersAre(endpoints);
        watchHub.membersAre(endpoints);
    }

    @Override
    public void earlyMembers(List<String> endpoints) {
        controlHub.earlyMembersAre(endpoints);
    }

    @Override
    public void warn(String warning) {
        controlHub.warn(warning);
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
        LeaderTerm term = leadership.serving();
        if (open != null && term != null) {
            term.closeSession(open.id());
        }
    }

    @Override
    public void completeRecovery(long epoch) {
        LeaderTerm term = leadership.serving();
        if (term != null && machine.state().level() >= FeatureLevel.SIXTEENTH) {
            term.completeRecovery(epoch);
        }
    }

    @Override
    public State image() {
        return machine.state();
    }

    @Override
    public ReplicatedLog.StoredUsers storedUsers() {
        return accessGate.storedUsers(options.endpoint);
    }

    /** Stops the engine. Calls in flight are not answered. */
    @Override
    public void close() {
        applier.withKeys(KeyService::close);
        catchUp.close();
        lastKnown.close();
        log.close();
        leadership.close();
        link.leaderIs(null);
    }

    /** Tells the parts who leads. */
    private final class Role implements Leadership.Listener {
        @Override
        public void elected() {
            link.leaderIs(null);
            lastKnown.knowsLeader(true);
        }

        @Override
        public void isCurrent() {
            catchUp.done();
        }

        @Override
        public void serves() {
            announce(
                    V1.Leader.newBuilder()
                            .setEndpoint(options.endpoint)
                            .setHere(true)
                            .build(),
                    true);
        }

        @Override
        public void follows(@Nullable String leader) {
            lastKnown.knowsLeader(leader != null);
            link.leaderIs(leader);
            announce(
                    V1.Leader.newBuilder()
                            .setEndpoint(leader == null ? "" : leader)
                            .build(),
                    leader != null);
        }

        private void announce(V1.Leader leader, boolean isKnown) {
            waits.leaderIsKnown(isKnown);
            controlHub.leaderIs(leader);
            applier.withKeys(service -> service.leaderIsKnown(isKnown));
        }
    }
}
