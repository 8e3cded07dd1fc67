package io.whatnot.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.observe.QueueLog;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.BuildVersion;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.SharedThreads;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.node.access.AccessControl;
import io.whatnot.node.access.Gatekeeper;
import io.whatnot.node.access.NodeHosts;
import io.whatnot.node.access.RememberedUsers;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.members.elastic.seat.ElasticHost;
import io.whatnot.node.members.elastic.seat.Seat;
import io.whatnot.node.members.fixed.RaftLog;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.net.GrowingPool;
import io.whatnot.node.net.LoopScheduler;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.net.PeerChannels;
import io.whatnot.node.net.TlsLibrary;
import io.whatnot.node.port.EtcdApi;
import io.whatnot.node.port.EtcdMember;
import io.whatnot.node.port.http.AdminServer;
import io.whatnot.node.port.rpc.ClientServer;
import io.whatnot.node.port.rpc.LocalPort;
import io.whatnot.node.raft.NodeLog;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.RaftMember;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running node of a cluster. */
public final class WhatnotNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WhatnotNode.class);

    /** File descriptors for jars, the log and other nodes. Each core also adds up to eight event loops, with up to three each. */
    private static final int DESCRIPTORS_BESIDES =
            150 + 24 * Runtime.getRuntime().availableProcessors();

    private static final long CLIENTS_MOVE_MILLIS = 300;
    private static final long CLIENTS_POLL_MILLIS = 5;

    private final NodeConfig config;
    private final SharedThreads shared = SharedThreads.use();
    private final ExecutorService reads = new GrowingPool("whatnot-reads", 1, 2);
    private final ExecutorService watches = new GrowingPool("whatnot-watches", 1, 1);
    private final @Nullable ExecutorService queueSteps;
    private final @Nullable TlsFiles tlsFiles;
    private final GrpcWire peers;
    private final NodeLog log;
    /** The engine's timers. It also keeps the log's loop for the ports, which close after the log. */
    private final LoopScheduler scheduler;

    private final Engine engine;
    private final AccessControl access;
    private final ClientServer server;
    private final LocalPort localPort;
    private final @Nullable AdminServer http;
    private final NodeTransport transport;
    private final NodeHosts hosts;
    /** Opens after the engine has started. */
    private volatile EtcdApi.@Nullable Port etcd;

    /** Opens the log, once it is known how connections are secured. */
    private interface LogOpener {
        NodeLog open(NodeTransport transport) throws IOException;
    }

    /**
     * @param secret replaces that of the configuration; null if none does
     * @param instance null unless this is the node of a seat
     */
    private WhatnotNode(
            NodeConfig config,
            @Nullable Consumer<AuditRecord> audit,
            int levelMax,
            LogOpener opener,
            @Nullable CurrentSecret secret,
            Seat.@Nullable Owner instance)
            throws IOException {
        this.config = config;
        this.queueSteps = config.queueLog() ? new GrowingPool("whatnot-queue-log", 1, 1) : null;
        Deque<Runnable> opened = new ArrayDeque<>(); // the latest first
        opened.push(this::stopThreads);
        try {
            this.tlsFiles = tlsFiles(config);
            if (tlsFiles != null) {
                opened.push(tlsFiles::close);
            }
            this.transport = transport(config, tlsFiles, secret);
            this.log = opener.open(transport);
            this.scheduler = log.loop().use();
            opened.push(scheduler::close);
            opened.push(log::close);
            this.peers = new GrpcWire(endpoint ->
                    PeerChannels.open(endpoint, transport.toNodes(), log.loop()).checkingSilence(() -> {}));
            opened.push(peers::close);
            this.engine = new Engine(
                    new Engine.Options(config.cluster(), config.self().client(), config.electionTimeoutMillis())
                            .withLevelMax(levelMax),
                    log,
                    scheduler,
                    reads,
                    watches,
                    peers);
            if (OptionalLibraries.allowTracing(WhatnotNode.class.getClassLoader())) {
                try {
                    ServiceLoader.load(Tracing.class).findFirst().ifPresent(engine::trace);
                } catch (ServiceConfigurationError e) {
                    LoggerFactory.getLogger(WhatnotNode.class)
                            .info(
                                    "this node adds no spans to traces; that needs a newer OpenTelemetry API: {}",
                                    String.valueOf(e.getCause()));
                }
            }
            if (queueSteps != null) {
                engine.logQueues(new QueueLog(queueSteps, LoggerFactory.getLogger("whatnot.queue")::info));
            }
            if (config.access() != null && !log.hasCluster()) {
                RememberedUsers.forgetRevision(config.data());
            }
            this.access = new AccessControl(config, engine, audit);
            opened.push(access::close);
            this.hosts = hosts(instance != null);
            this.server = server(transport, hosts, instance);
            opened.push(server::close);
            this.localPort = new LocalPort(engine, log.loop(), this::ownClient);
            this.http = http(transport, hosts);
        } catch (IOException | RuntimeException | Error e) {
            opened.forEach(Runnable::run);
            throw e;
        }
    }

    /** Certificates from files name their own users, and a port without TLS must refuse the client if access control is on. */
    private Optional<Peer> ownClient() {
        Gatekeeper gatekeeper = access.gatekeeper();
        if (config.secret() != null) {
            return Optional.of(gatekeeper.holderOfSecret());
        }
        return config.tls() == null && !gatekeeper.isOn() ? Optional.of(Peer.HERE) : Optional.empty();
    }

    void keepConnection(String endpoint) {
        peers.keepConnection(endpoint);
    }

    /** For the client of an elastic instance. */
    LocalPort localPort() {
        return localPort;
    }

    private ClientServer server(NodeTransport transport, NodeHosts hosts, Seat.@Nullable Owner instance)
            throws IOException {
        try {
            return new ClientServer(
                    Endpoints.address(config.listenClient()),
                    transport.forClients(),
                    log.loop(),
                    ClientServer.Limits.of(config.connectionsMax()),
                    engine,
                    config.cluster(),
                    hosts,
                    access.gatekeeper(),
                    this::status,
                    instance == null ? null : instance::found);
        } catch (IOException e) {
            throw new IOException(
                    "can't listen for clients at " + config.listenClient() + ": " + rootMessage(e)
                            + ". Is another node running there? "
                            + (instance == null
                                    ? "Set listen.client to a free address of this machine"
                                    : ElasticHost.PORT_REMEDY),
                    e);
        }
    }

    private @Nullable AdminServer http(NodeTransport transport, NodeHosts hosts) throws IOException {
        String address = config.listenHttp();
        if (address == null) {
            return null;
        }
        try {
            return new AdminServer(
                    Endpoints.address(address),
                    transport.forClients(),
                    new AdminServer.Node(config.cluster(), engine, this::status, peers, access.gatekeeper(), hosts));
        } catch (IOException e) {
            throw new IOException(
                    "can't listen for HTTP at " + address + ": " + rootMessage(e)
                            + ". Set listen.http to a free address of this machine, or remove it",
                    e);
        }
    }

    /**
     * Starts a node. The node takes part in its cluster once this method returns.
     *
     * @param fatal called when the node can't continue; the caller must then close the node
     * @throws IOException if its folder or its addresses can't be used
     */
    public static WhatnotNode start(NodeConfig config, FatalError fatal) throws IOException {
        return start(config, null, fatal, FeatureLevel.NEWEST, true);
    }

    /**
     * Starts a node that supports feature levels only up to {@code levelMax}, like an older version. For tests of
     * mixed-version clusters.
     *
     * @param fatal called when the node can't continue; the caller must then close the node
     * @throws IOException if its folder or its addresses can't be used
     */
    public static WhatnotNode start(NodeConfig config, FatalError fatal, int levelMax) throws IOException {
        return start(config, null, fatal, levelMax, true);
    }

    /** @param ownsHeap false inside an application; see {@link io.whatnot.core.embedded.NodeStarter} */
    static WhatnotNode start(
            NodeConfig config, @Nullable Consumer<AuditRecord> audit, FatalError fatal, int levelMax, boolean ownsHeap)
            throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted(null); // the JDK would fail every file access, which looks like a full disk
        }
        checkSurroundings(config);
        warnOfTooFewDescriptors(config); // an elastic instance has only the other instances as clients
        WhatnotNode node;
        try {
            node = new WhatnotNode(
                    config,
                    audit,
                    levelMax,
                    transport -> new RaftLog(raftOptions(config, levelMax, transport, ownsHeap), fatal),
                    null,
                    null);
        } catch (IOException e) {
            throw Thread.currentThread().isInterrupted() ? interrupted(e) : e;
        }
        return node.started();
    }

    /** Starts the node of an elastic instance's seat. */
    static WhatnotNode ofSeat(
            NodeConfig config,
            @Nullable Consumer<AuditRecord> audit,
            int levelMax,
            NodeLog log,
            @Nullable CurrentSecret secret,
            Seat.Owner instance)
            throws IOException {
        return new WhatnotNode(config, audit, levelMax, transport -> log, secret, instance).started();
    }

    private WhatnotNode started() throws IOException {
        try {
            engine.start();
            if (config.etcd() != null) {
                etcd = etcdPort(config.etcd());
            }
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
        return this;
    }

    private EtcdApi.Port etcdPort(NodeConfig.Etcd settings) throws IOException {
        log.advertiseEtcd(settings.url());
        return EtcdApi.load(WhatnotNode.class.getClassLoader())
                .open(
                        settings,
                        new EtcdApi.Node(
                                config,
                                engine,
                                access.gatekeeper(),
                                hosts,
                                this::etcdMembers,
                                transport,
                                log.loop(),
                                scheduler,
                                reads));
    }

    private List<EtcdMember> etcdMembers() {
        List<EtcdMember> members = new ArrayList<>();
        for (NodeLog.Listed listed : log.members()) {
            RaftMember who = listed.who();
            boolean isLearner = listed.role().equals("learner");
            if (isLearner || listed.role().equals("voter")) {
                members.add(new EtcdMember(who.name(), who.client(), who.raft(), log.etcdUrl(who.raft()), isLearner));
            }
        }
        return members;
    }

    /** Refuses settings whose libraries are missing, and warns of those that don't fit the process or the network. */
    static void checkSurroundings(NodeConfig config) {
        OptionalLibraries.require(config, WhatnotNode.class.getClassLoader());
        warnOfTooSmallHeap(config);
        warnOfStrangers(config);
        config.loopbackWarning().ifPresent(LOG::warn);
    }

    private static IOException interrupted(@Nullable IOException failure) {
        InterruptedIOException interrupted =
                new InterruptedIOException("the thread that starts it is interrupted. Start it on another thread, or"
                        + " clear the interrupt with Thread.interrupted()");
        interrupted.initCause(failure);
        return interrupted;
    }

    private static void warnOfStrangers(NodeConfig config) {
        boolean isSafe = config.secret() != null || (config.tls() != null && config.access() != null);
        if (!isSafe && !(Endpoints.isLoopback(config.listenClient()) && Endpoints.isLoopback(config.listenRaft()))) {
            LOG.warn(
                    "this node has {}: everybody who can connect to {} or {} can {}. See docs/servers/security.md",
                    config.tls() == null ? "no TLS and no access control" : "no access control",
                    config.listenClient(),
                    config.listenRaft(),
                    config.tls() == null ? "read and change everything" : "change everything");
        }
        if (!isSafe
                && config.etcd() != null
                && !Endpoints.isLoopback(config.etcd().listen())) {
            LOG.warn(
                    "this node has no access control: everybody who can connect to {} can read and change all keys."
                            + " See docs/servers/security.md",
                    config.etcd().listen());
        }
    }

    private static void warnOfTooSmallHeap(NodeConfig config) {
        HeapBudget heap = HeapBudget.own();
        long fits = heap.stateBytes(config.logOnDisk() ? 0 : config.logBytesMax());
        if (fits == heap.leastStateBytes()) {
            LOG.warn(
                    "the heap of {} MiB leaves only {} MiB for the state, because the log may use up to {}"
                            + " MiB: give the node more heap (-Xmx), or lower raft.logBytesMax",
                    heap.heapBytes() >> 20,
                    fits >> 20,
                    (config.logOnDisk() ? 0 : config.logBytesMax()) >> 20);
        }
    }

    private static void warnOfTooFewDescriptors(NodeConfig config) {
        int connections = config.connectionsMax() * (config.etcd() == null ? 1 : 2);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < connections + DESCRIPTORS_BESIDES) {
            LOG.warn(
                    "the process may open {} file descriptors (ulimit -n), but needs {} for connections and"
                            + " {} for other files; raise the limit, or lower connectionsMax",
                    system.getMaxFileDescriptorCount(),
                    connections,
                    DESCRIPTORS_BESIDES);
        }
    }

    /** The files for TLS that a configuration names; null if it names none. */
    static @Nullable TlsFiles tlsFiles(NodeConfig config) throws IOException {
        NodeConfig.Tls tls = config.tls();
        if (tls == null) {
            return null;
        }
        NodeCertificate rule = new NodeCertificate(tls.certificate(), config.cluster(), config.isAlone(), LOG::warn);
        return TlsFiles.ofNode(tls.certificate(), tls.key(), tls.authorities(), certificate -> {
            rule.check(certificate);
            TlsLibrary.requireSupport(tls.certificate(), certificate);
        });
    }

    /** How the connections of a node with that configuration are secured. */
    static NodeTransport transport(NodeConfig config, @Nullable TlsFiles files, @Nullable CurrentSecret secret) {
        if (config.secret() != null) {
            return NodeTransport.of(secret != null ? secret : new CurrentSecret(config.secret()));
        }
        NodeConfig.Tls tls = config.tls();
        return tls == null || files == null
                ? NodeTransport.PLAIN_TEXT
                : NodeTransport.tls(files, config.cluster(), tls.clientsShow());
    }

    private static RaftLogOptions raftOptions(
            NodeConfig config, int levelMax, NodeTransport transport, boolean ownsHeap) {
        List<RaftMember> members = config.nodes().stream()
                .map(member -> new RaftMember(member.id(), member.client(), member.raft()))
                .toList();
        return new RaftLogOptions(
                config.cluster(),
                config.node(),
                config.self().raft(),
                config.listenRaft(),
                members,
                config.data(),
                config.electionTimeoutMillis(),
                config.electionDelayMillisMax(),
                config.snapshotEntries(),
                config.snapshotBytes(),
                config.logBytesMax(),
                config.logOnDisk(),
                config.digestEntries(),
                levelMax,
                config.fresh(),
                config.join(),
                config.autopilotDeadMillis(),
                config.gossip() == null
                        ? null
                        : new RaftLogOptions.Gossip(
                                config.gossip().seeds(), config.gossip().voters()),
                transport,
                ownsHeap);
    }

    /** The hosts of all known nodes, including nodes that joined later. */
    private NodeHosts hosts(boolean areElastic) {
        return new NodeHosts(
                () -> log.members().stream()
                        .flatMap(member ->
                                Stream.of(member.who().client(), member.who().raft()))
                        .filter(endpoint -> !endpoint.isEmpty())
                        .toList(),
                reads,
                areElastic);
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    /** What the node knows about itself and its cluster. */
    public V1.StatusReply status() {
        String role = role(); // first, so that the revision is no older than the role
        V1.StatusReply.Builder status = engine.status()
                .setNode(log.name())
                .setRole(role)
                .setTerm(log.term())
                .putAllCounters(log.counters())
                .setLog(config.logOnDisk() ? "rocksdb" : "memory")
                .setCertificateExpiresMillis(certificateExpiresMillis())
                .setVersion(BuildVersion.TEXT);
        EtcdApi.Port port = etcd;
        if (port != null) {
            status.putAllCounters(port.counters());
        }
        if (!status.getLeader().getEndpoint().isEmpty()) {
            status.setLeaderSinceMillis(log.leaderSinceMillis());
        }
        for (NodeLog.Listed member : log.members()) {
            status.addMembers(V1.Member.newBuilder()
                    .setNode(member.who().name())
                    .setEndpoint(member.who().client())
                    .setRaft(member.who().raft())
                    .setRole(member.role()));
        }
        return status.build();
    }

    private long certificateExpiresMillis() {
        if (config.secret() != null) {
            return config.secret().expiresMillis();
        }
        return tlsFiles == null ? 0 : tlsFiles.expiresMillis();
    }

    /** Operators restart the next node when this one is a follower. So a node that still applies its log has another role. */
    private String role() {
        String role = log.role();
        boolean follows = role.equals("follower") || role.equals("learner");
        return follows && config.logOnDisk() && !engine.hasCaughtUp() ? "replaying" : role;
    }

    /** The engine, for clients in the same process, and for tests that look inside. */
    public Engine engine() {
        return engine;
    }

    /** Stops the node. A leader first hands over leadership and gives clients time to move to the new leader. */
    @Override
    public void close() {
        if (log.handOver()) {
            letClientsMove();
        }
        EtcdApi.Port port = etcd;
        if (port != null) {
            port.close();
        }
        engine.close();
        localPort.close();
        server.close();
        if (http != null) {
            http.close();
        }
        peers.close();
        access.close();
        if (tlsFiles != null) {
            tlsFiles.close();
        }
        scheduler.close();
        stopThreads();
    }

    /** Waits for clients to move. They know the new leader and disconnect, unless they must use only this node. */
    private void letClientsMove() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLIENTS_MOVE_MILLIS);
        try {
            while (engine.connectionCount() > 0 && System.nanoTime() - end < 0) {
                TimeUnit.MILLISECONDS.sleep(CLIENTS_POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopThreads() {
        shared.release();
        reads.shutdown();
        watches.shutdown();
        if (queueSteps != null) {
            queueSteps.shutdown();
        }
    }
}
