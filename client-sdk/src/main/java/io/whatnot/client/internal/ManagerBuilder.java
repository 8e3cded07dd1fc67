package io.whatnot.client.internal;

import io.whatnot.client.Credentials;
import io.whatnot.client.LossReason;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import io.whatnot.client.Prune;
import io.whatnot.client.Raft;
import io.whatnot.client.Recovered;
import io.whatnot.client.Tls;
import io.whatnot.client.internal.base.ClassPath;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.client.internal.base.ShutdownHook;
import io.whatnot.client.internal.callback.CallbackExecutor;
import io.whatnot.client.internal.callback.CallbackPools;
import io.whatnot.client.internal.callback.PlatformRelay;
import io.whatnot.client.internal.embedded.ClusterOptions;
import io.whatnot.client.internal.embedded.DeclaredState;
import io.whatnot.client.internal.embedded.LazyManager;
import io.whatnot.client.internal.embedded.NodeOptions;
import io.whatnot.client.internal.embedded.OwnNode;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.client.internal.wire.NettyChannels;
import io.whatnot.client.internal.wire.PasswordTokens;
import io.whatnot.client.internal.wire.SuppliedTokens;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.Relocation;
import io.whatnot.core.wire.SharedThreads;
import io.whatnot.core.wire.ThisProcess;
import io.whatnot.core.wire.Tokens;
import io.whatnot.core.wire.Wire;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes managers with threads, clocks and transports of their own. */
public final class ManagerBuilder implements NamespaceManager.Builder {
    private static final long ELECTION_MILLIS = 500;

    private static final int CLUSTER_NAME_MAX = 63;

    private String name = "pid-" + ThisProcess.name();
    private String cluster = "";
    private Duration sessionTtl = Duration.ofSeconds(10);
    private Duration requestTimeout = Duration.ofSeconds(30);
    private double drift = 0.01;
    private IdleLimits idleLimits = IdleLimits.DEFAULT;
    private boolean followLeader = true;
    private Function<Class<?>, Logger> loggers = LoggerFactory::getLogger;
    private Tracing tracing = Tracing.NONE;
    private @Nullable Tls tls;
    private boolean isPlainText;
    private @Nullable Credentials credentials;
    private final NodeOptions nodeOptions = new NodeOptions();
    private final ClusterOptions clusterOptions = new ClusterOptions();
    private Consumer<Recovered> onRecovered = recovered -> {};
    private Consumer<LossReason> onSessionLost = reason -> {};

    @Override
    public NamespaceManager.Builder name(String name) {
        this.name = name;
        return this;
    }

    @Override
    public NamespaceManager.Builder cluster(String name) {
        Objects.requireNonNull(name, "the name of a cluster must not be null");
        if (name.length() > CLUSTER_NAME_MAX) {
            throw new IllegalArgumentException("the name of a cluster has at most " + CLUSTER_NAME_MAX
                    + " characters, but this one has " + name.length());
        }
        this.cluster = name;
        return this;
    }

    @Override
    public NamespaceManager.Builder sessionTtl(Duration ttl) {
        this.sessionTtl = ttl;
        return this;
    }

    @Override
    public NamespaceManager.Builder requestTimeout(Duration timeout) {
        this.requestTimeout = timeout;
        return this;
    }

    @Override
    public NamespaceManager.Builder drift(double drift) {
        if (!(drift >= 0 && drift < 1)) {
            throw new IllegalArgumentException("drift is " + drift + ", but must be at least 0 and below 1");
        }
        this.drift = drift;
        return this;
    }

    @Override
    public NamespaceManager.Builder cachedLeases(int idleMax, Duration idleTime) {
        this.idleLimits = new IdleLimits(idleMax, Durations.millis(idleTime));
        return this;
    }

    @Override
    public NamespaceManager.Builder followLeader(boolean follow) {
        this.followLeader = follow;
        return this;
    }

    @Override
    public NamespaceManager.Builder onRecovered(Consumer<Recovered> listener) {
        this.onRecovered = Objects.requireNonNull(listener, "listener must not be null");
        return this;
    }

    @Override
    public NamespaceManager.Builder onSessionLost(Consumer<LossReason> listener) {
        this.onSessionLost = Objects.requireNonNull(listener, "listener must not be null");
        return this;
    }

    @Override
    public NamespaceManager.Builder tls(Tls tls) {
        this.tls = Objects.requireNonNull(tls, "tls must not be null");
        return this;
    }

    @Override
    public NamespaceManager.Builder withoutTls() {
        tls = null;
        isPlainText = true;
        return this;
    }

    @Override
    public NamespaceManager.Builder credentials(Credentials credentials) {
        this.credentials = Objects.requireNonNull(credentials, "credentials must not be null");
        return this;
    }

    @Override
    public NamespaceManager.Builder withLogger(System.Logger logger) {
        Objects.requireNonNull(logger, "logger must not be null");
        this.loggers = of -> new SystemLogger(logger, of);
        return this;
    }

    @Override
    public NamespaceManager.Builder withTracing(Tracing tracing) {
        this.tracing = Objects.requireNonNull(tracing, "tracing must not be null");
        return this;
    }

    @Override
    public NamespaceManager.Builder withPeers(Peers peers) {
        nodeOptions.peers(peers);
        return this;
    }

    @Override
    public NamespaceManager.Builder withAddress(String endpoint) {
        nodeOptions.address(endpoint);
        return this;
    }

    @Override
    public NamespaceManager.Builder withNodeSetting(String name, String value) {
        nodeOptions.set(name, value);
        return this;
    }

    @Override
    public NamespaceManager.Builder withRaft(Raft raft) {
        nodeOptions.raft(raft);
        return this;
    }

    @Override
    public NamespaceManager.Builder withGossip(String... seeds) {
        nodeOptions.seeds(seeds);
        return this;
    }

    @Override
    public NamespaceManager.Builder withAcls(String... administrators) {
        nodeOptions.administrators(administrators);
        return this;
    }

    @Override
    public NamespaceManager.Builder onAudit(Consumer<AuditRecord> listener) {
        nodeOptions.audit(listener);
        return this;
    }

    @Override
    public NamespaceManager.Builder withTrace() {
        nodeOptions.set("queueLog", "true");
        return this;
    }

    @Override
    public NamespaceManager.Builder withRateLimit(LeasesOfEach each, int perSecond, int burst) {
        clusterOptions.rateLimit(each, perSecond, burst);
        return this;
    }

    @Override
    public NamespaceManager.Builder withDeadlockBreak(boolean on) {
        clusterOptions.deadlockBreak(on);
        return this;
    }

    @Override
    public NamespaceManager.Builder withPruning(String path, Prune policy) {
        if (Objects.requireNonNull(policy, "policy must not be null").leaseId() != null) {
            throw new IllegalArgumentException(
                    "the policy for " + path + " names a lease, but the option has no lease; remove lease(...)");
        }
        ClientNamespace.setting("any", path, policy, 0); // validates the policy by the cluster's rules
        clusterOptions.pruning(path, policy);
        return this;
    }

    @Override
    public NamespaceManager connect(String endpoints) {
        requireNoNode("connect(...)");
        String secret = System.getenv(ClusterSecret.VARIABLE);
        Tls security = tls != null || secret == null || isPlainText ? tls : Tls.secret(secret);
        List<String> list = Arrays.stream(endpoints.split(",", -1))
                .map(String::strip)
                .map(Endpoints::checked)
                .distinct()
                .toList();
        ClientOptions options = options(list, onRecovered);
        return start(() -> connect(
                new NettyChannels(checked(security), cluster, false),
                UnaryOperator.identity(),
                options,
                namespace -> {},
                () -> {}));
    }

    private static NamespaceManager start(Supplier<ClientManager> start) {
        Thread caller = Thread.currentThread();
        ClassLoader given = caller.getContextClassLoader();
        caller.setContextClassLoader(ClassPath.contextLoader()); // for the libraries, and the threads that begin here
        try {
            return startWithThreads(start);
        } finally {
            caller.setContextClassLoader(given);
        }
    }

    private static NamespaceManager startWithThreads(Supplier<ClientManager> start) {
        SharedThreads threads = SharedThreads.use();
        try {
            ClassPath.requireOneWhatnot();
            if (Relocation.isActive()) {
                Relocation.configureNetty();
            }
            ClientManager manager = start.get();
            manager.afterClosing(threads::releaseAndWait);
            return manager;
        } catch (RuntimeException | Error e) {
            threads.releaseAndWait();
            throw e;
        }
    }

    private ClientManager connect(
            NettyChannels channels,
            UnaryOperator<Wire> around,
            ClientOptions options,
            Consumer<String> onNamespace,
            Runnable release) {
        return build(options, around.apply(channels.wire(tokens())), onNamespace, () -> {
            channels.close();
            release.run();
        });
    }

    @Override
    public NamespaceManager build() {
        return start(this::withNode);
    }

    private ClientManager withNode() {
        if (isPlainText) {
            throw new IllegalStateException(
                    "withoutTls() is for connect(...), but build() starts a node. Remove it, and use withNodeSetting(\"insecure\", \"true\")");
        }
        NodeOptions.Plan plan = nodeOptions.plan(cluster, tls, System.getenv());
        if (tls == null) {
            tls = plan.clientTls();
        }
        OwnNode node = new OwnNode(
                loggers.apply(OwnNode.class),
                plan,
                daemonFactory("whatnot-node-")::newThread,
                new SecureRandom(),
                System::nanoTime);
        DeclaredState declared = new DeclaredState(
                loggers.apply(DeclaredState.class),
                clusterOptions.declared(),
                administrator(node),
                daemons("whatnot-options-"),
                new SecureRandom());
        Consumer<Recovered> listener = onRecovered;
        LazyManager operator = new LazyManager(administrator(node));
        try {
            ClientOptions options = options(node.endpoints(), recovered -> {
                declared.restore();
                listener.accept(recovered);
            });
            ClientManager manager = connect(node, options, declared::use, () -> {
                declared.close();
                operator.close();
                node.close();
            });
            manager.own(node);
            if (administersInProcess(node)) {
                manager.administerBy(operator); // nodes do not trust admin commands that come over the network
            }
            if (node.isElastic() && !clusterOptions.isEmpty()) {
                manager.health(); // opens a session, by which the client learns of each new epoch
            }
            declared.start();
            return manager;
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private ClientManager connect(OwnNode node, ClientOptions options, Consumer<String> onNamespace, Runnable release) {
        CurrentSecret secret = node.secret();
        NettyChannels channels =
                secret != null ? new NettyChannels(secret) : new NettyChannels(checked(tls), cluster, node.isElastic());
        channels.useInsideNode();
        ClientManager manager = connect(
                channels,
                sockets -> credentials == null ? node.shortcut(sockets, channels.loop(), tls) : sockets,
                options,
                onNamespace,
                release);
        if (node.isElastic()) {
            manager.followOwnInstance(node.foundingMillis(), node::waitMillis, node::waitsFor, node::status);
        }
        return manager;
    }

    /**
     * Without access control, only clients on a node's machine may administer. An elastic instance may have no data, and
     * so no sessions; its cluster trusts it over the network.
     */
    private boolean administersInProcess(OwnNode node) {
        return !nodeOptions.hasAcls() && !node.isElastic();
    }

    /** Returns a factory of admin clients. */
    private Supplier<NamespaceManager> administrator(OwnNode node) {
        ManagerBuilder client = new ManagerBuilder();
        client.name = name;
        client.cluster = cluster;
        client.requestTimeout = requestTimeout;
        client.followLeader = node.isElastic();
        client.loggers = loggers;
        if (administersInProcess(node)) {
            return () -> build(client.options(InProcessWire.ENDPOINT), node.wire(), namespace -> {}, () -> {});
        }
        client.tls = tls;
        client.credentials = credentials;
        return () -> client.connect(node, client.options(node.endpoints(), recovered -> {}), namespace -> {}, () -> {});
    }

    private void requireNoNode(String call) {
        if (!nodeOptions.isEmpty() || !clusterOptions.isEmpty()) {
            throw new IllegalStateException(
                    "withPeers(...), withRaft(...), onAudit(...), and all options that begin with \"with\" except"
                            + " withLogger(...) and withTracing(...) are for a node in this process, but " + call
                            + " creates a client without a node: call build() instead, or remove these options");
        }
    }

    private @Nullable Tokens tokens() {
        if (credentials instanceof Credentials.Password password) {
            return new PasswordTokens(password, System::nanoTime);
        }
        return credentials instanceof Credentials.Token token
                ? new SuppliedTokens(token, daemons("whatnot-token-"))
                : null;
    }

    private @Nullable Tls checked(@Nullable Tls security) {
        if (credentials != null && security == null) {
            throw new IllegalArgumentException(
                    "passwords and tokens are sent only over TLS: also call tls(...), or remove credentials(...)");
        }
        return security;
    }

    @Override
    public NamespaceManager local() {
        requireNoNode("local()");
        return start(this::withEngine);
    }

    private ClientManager withEngine() {
        ClientOptions options = options(InProcessWire.ENDPOINT); // validates the options before anything starts
        SystemScheduler scheduler = new SystemScheduler("whatnot-local");
        Engine engine = new Engine(
                new Engine.Options(cluster.isEmpty() ? "local" : cluster, InProcessWire.ENDPOINT, ELECTION_MILLIS),
                new DirectLog(),
                scheduler,
                Runnable::run,
                Runnable::run,
                InProcessWire.NOWHERE);
        engine.start();
        return build(options, new InProcessWire(engine), namespace -> {}, () -> {
            engine.close();
            scheduler.close();
        });
    }

    /**
     * Creates a client of an in-process cluster with the given wire and clocks, for tests.
     *
     * @param release called when the client is closed
     */
    public NamespaceManager within(Wire wire, Scheduler scheduler, InstantSource wallClock, Runnable release) {
        return build(options(InProcessWire.ENDPOINT), wire, scheduler, wallClock, namespace -> {}, release);
    }

    private ClientOptions options(String endpoint) {
        return options(List.of(endpoint), onRecovered);
    }

    private ClientOptions options(List<String> endpoints, Consumer<Recovered> recovered) {
        return new ClientOptions(
                endpoints,
                name,
                cluster,
                Durations.millis(sessionTtl),
                Durations.millis(requestTimeout),
                drift,
                followLeader,
                recovered,
                onSessionLost,
                loggers,
                tracing,
                idleLimits);
    }

    private static ClientManager build(
            ClientOptions options, Wire wire, Consumer<String> onNamespace, Runnable release) {
        SystemScheduler scheduler = new SystemScheduler("whatnot-timer");
        return build(options, wire, scheduler, InstantSource.system(), onNamespace, () -> {
            release.run();
            scheduler.close();
        });
    }

    private static ClientManager build(
            ClientOptions options,
            Wire wire,
            Scheduler timers,
            InstantSource wallClock,
            Consumer<String> onNamespace,
            Runnable release) {
        PlatformRelay relay = new PlatformRelay(daemonFactory("whatnot-relay-"));
        Scheduler scheduler = relay.guarding(timers);
        ThreadFactory callbackThreads = daemonFactory("whatnot-callback-");
        CallbackPools callbacks = new CallbackPools(
                relay,
                threadsMax -> new CallbackExecutor(
                        options.logger(CallbackExecutor.class), scheduler, callbackThreads, threadsMax));
        SecureRandom random = new SecureRandom();
        LazyManager own = new LazyManager(() -> {
            ManagerBuilder local = new ManagerBuilder();
            local.name = options.name();
            local.loggers = options.loggers();
            return local.withEngine();
        });
        AtomicReference<ClientManager> built = new AtomicReference<>();
        ShutdownHook exit = new ShutdownHook(daemonFactory("whatnot-exit-")
                .newThread(() -> Objects.requireNonNull(built.get()).deliverReleases()));
        ClientManager manager = new ClientManager(
                options,
                wire,
                scheduler,
                wallClock,
                callbacks,
                callbacks.listeners(),
                daemons("whatnot-leader-"),
                random.nextInt(options.endpoints().size()),
                random,
                onNamespace,
                own,
                () -> {
                    exit.remove();
                    own.close();
                    wire.close();
                    release.run();
                    callbacks.close();
                    relay.close();
                });
        built.set(manager);
        if (!exit.add()) {
            manager.deliverReleases();
        }
        return manager;
    }

    /** Starts a thread per task. */
    private static Executor daemons(String prefix) {
        ThreadFactory threads = daemonFactory(prefix);
        return task -> threads.newThread(task).start();
    }

    /** Creates threads with the context class loader of the application that created the client. */
    private static ThreadFactory daemonFactory(String prefix) {
        AtomicInteger count = new AtomicInteger();
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(null, task, prefix + count.incrementAndGet(), 0, false);
            thread.setContextClassLoader(application);
            thread.setDaemon(true);
            return thread;
        };
    }
}
