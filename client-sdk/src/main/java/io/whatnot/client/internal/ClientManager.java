package io.whatnot.client.internal;

import io.whatnot.client.Access;
import io.whatnot.client.Accuracy;
import io.whatnot.client.Admin;
import io.whatnot.client.ConnectionState;
import io.whatnot.client.Consistency;
import io.whatnot.client.Health;
import io.whatnot.client.Liveness;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Readiness;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.GatheringExecutor;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.base.RunningBodies.Finishing;
import io.whatnot.client.internal.coherence.CacheClient;
import io.whatnot.client.internal.connection.ClusterView;
import io.whatnot.client.internal.connection.StatusReader;
import io.whatnot.client.internal.connection.WaitsReader;
import io.whatnot.client.internal.embedded.OwnNode;
import io.whatnot.client.internal.lease.LeaseKeeper;
import io.whatnot.client.internal.lease.OwnerState;
import io.whatnot.client.internal.lease.cached.CachedLeases;
import io.whatnot.client.internal.lease.jdk.Holdings;
import io.whatnot.client.internal.lease.transaction.LeaseSource;
import io.whatnot.client.internal.lease.transaction.ThreadLeases;
import io.whatnot.client.internal.recipe.RecipeContext;
import io.whatnot.client.internal.session.ClientSession;
import io.whatnot.client.internal.session.ConnectionWatch;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.session.SessionKeeper;
import io.whatnot.client.internal.watch.WatchStream;
import io.whatnot.client.internal.wire.Founding;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.embedded.ElasticNode.Condition;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.NamespaceCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Wire;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A client that reaches the nodes through a {@link Wire}. */
public final class ClientManager implements NamespaceManager {
    private static final long CLOSE_MILLIS = 2_000;
    private static final String FULL =
            "the cluster's state is full, so it refuses new elements. Delete some, or give the nodes more heap or a higher stateBytesMax";
    /** How long to wait for the nodes to report the members. */
    private static final Duration MEMBERS_WAIT = Duration.ofSeconds(3);

    private final Logger log;
    private final ClientLock lock;
    private final ClientContext context;
    private final LeaseKeeper leases;
    private final SessionKeeper keeper;
    private final Requests requests;
    private final Holdings holdings = new Holdings();
    private final WatchStream watches;
    private final Executor threads;
    private final RecipeContext recipes;
    private final CacheClient caches;
    private final Wire wire;
    private final InstantSource wallClock;
    private final ClusterView view;
    private final Consumer<String> onNamespace;
    private final Supplier<NamespaceManager> ownNamespaces;
    private final Runnable release;
    private final AtomicBoolean released = new AtomicBoolean();
    private volatile Runnable afterClosing = () -> {};
    /** Completes when the session is closed; null until that has begun. Guarded by the lock. */
    private @Nullable CompletableFuture<Void> ended;
    /** The client that sends admin commands; null if this client sends them itself. */
    private volatile @Nullable Supplier<NamespaceManager> operator;
    /** Null unless this manager has started a node. */
    private volatile @Nullable OwnNode ownNode;

    /**
     * Creates a client; normally called by {@link ManagerBuilder}. Time, threads, transport and randomness are
     * injected. With a virtual clock, a custom wire and direct executors, the client has no threads and is
     * deterministic for a given seed. Close such a client with {@link #closeAsync}, because {@link #close} blocks.
     *
     * @param wire the transport to the nodes
     * @param scheduler its clock and timer
     * @param wallClock shows that the machine was suspended, and that the time of a job is in the future
     * @param callbacks completes futures; must accept every task, even after the client is closed
     * @param listeners where listeners are called
     * @param threads starts a thread per task, for tasks that may run as long as the client lives
     * @param begin the index of the first endpoint to try
     * @param random the source of secrets and retry delays
     * @param onNamespace called each time the application asks for a namespace; must not block
     * @param ownNamespaces supplies the manager of {@link Accuracy#LOCAL} namespaces, creating it on first use
     * @param release frees these resources when the client is closed
     */
    ClientManager(
            ClientOptions options,
            Wire wire,
            Scheduler scheduler,
            InstantSource wallClock,
            GatheringExecutor callbacks,
            Executor listeners,
            Executor threads,
            int begin,
            RandomGenerator random,
            Consumer<String> onNamespace,
            Supplier<NamespaceManager> ownNamespaces,
            Runnable release) {
        this.log = options.logger(ClientManager.class);
        this.context = new ClientContext(options, scheduler, callbacks, random);
        this.lock = context.lock();
        this.wire = wire;
        this.wallClock = wallClock;
        this.threads = threads;
        this.recipes = new RecipeContext(context, threads, wallClock);
        this.view = new ClusterView(context, begin);
        OwnerState.All owners = new OwnerState.All();
        this.leases = new LeaseKeeper(context, wire, view, wallClock, owners, new CachedLeases(context, owners));
        this.keeper = leases.sessions();
        this.requests = new Requests(keeper, leases.cache().uses(), view);
        this.watches = new WatchStream(
                context,
                wire,
                view,
                listeners,
                Runtime.getRuntime().maxMemory() / 32,
                requests::newestSeen,
                requests::afterOwnReleases);
        this.caches = new CacheClient(leases, requests, view);
        this.onNamespace = onNamespace;
        this.ownNamespaces = ownNamespaces;
        this.release = release;
    }

    @Override
    public Namespace namespace(String name) {
        Namespace namespace = named(name);
        onNamespace.accept(name);
        return namespace;
    }

    /** Like {@link #namespace}, but the builder's options are not applied to it. */
    public Namespace named(String name) {
        new NamespaceCommand.Create(name); // validates the name by the cluster's rules
        return new ClientNamespace(
                requests,
                new LeaseSource(leases, name, false),
                holdings,
                watches,
                recipes,
                new WaitsReader(context, wire, view, keeper.sender()),
                new Saving(this, requests, wire),
                caches);
    }

    @Override
    public Namespace namespace(String name, Accuracy accuracy) {
        return switch (Objects.requireNonNull(accuracy, "accuracy must not be null")) {
            case RAFT -> namespace(name);
            case LOCAL -> ownNamespaces.get().namespace(name);
        };
    }

    @Override
    public List<Result.NamespaceView> namespaces() throws InterruptedException {
        return Errors.await(requests.read(new Query.Namespaces(), Consistency.LINEARIZABLE, Result.Namespaces.class))
                .namespaces();
    }

    @Override
    public List<NodeStatus> nodes(Duration wait) throws InterruptedException {
        return new StatusReader(wire, context.scheduler(), wait).read(endpoints());
    }

    /** The endpoints of the nodes that the client knows. */
    List<String> endpoints() {
        return lock.get(() -> view.endpoints());
    }

    @Override
    public Health health() {
        Optional<String> pause = ofOwnNode(Condition::pause);
        if (pause.isPresent()) {
            return new Health(pause);
        }
        String waiting = context.start().waitsFor();
        return new Health(lock.get(() -> Optional.ofNullable(keeper.problem())
                .map(problem -> keeper.isClosed() ? problem : explained(problem, waiting))
                .or(view::warning)
                .or(() -> ofOwnNode(Condition::failure).map(why -> "this instance works only as a client: " + why))
                .or(() -> keeper.sender().isClusterFull() ? Optional.of(FULL) : Optional.empty())
                .or(() -> Optional.ofNullable(context.problems().summary()))));
    }

    @Override
    public Registration onConnection(Consumer<ConnectionState> listener) {
        Objects.requireNonNull(listener, "listener must not be null");
        return lock.get(() -> new ConnectionWatch(keeper, watches.listeners, listener));
    }

    /** Says why the session has a problem, if a node knows the cause. */
    private String explained(String problem, String waiting) {
        return waiting.isEmpty()
                ? view.warning().map(warning -> problem + "; " + warning).orElse(problem)
                : "this instance has no cluster: " + waiting;
    }

    @Override
    public Readiness readiness() {
        if (ownNode != null || context.options().endpoints().contains(InProcessWire.ENDPOINT)) {
            return new Readiness(ofOwnNode(Condition::unready));
        }
        return new Readiness(
                lock.get(() -> keeper.hasHadSession() ? Optional.empty() : Optional.ofNullable(keeper.problem())));
    }

    @Override
    public Liveness liveness() {
        return new Liveness(ofOwnNode(Condition::damage));
    }

    @Override
    public OptionalInt copies() {
        OwnNode node = ownNode;
        return node != null && node.isElastic()
                ? OptionalInt.of(node.condition().copies())
                : OptionalInt.empty();
    }

    private Optional<String> ofOwnNode(Function<Condition, String> problem) {
        return Optional.ofNullable(ownNode).map(OwnNode::condition).map(problem).filter(text -> !text.isEmpty());
    }

    @Override
    public void createNamespace(String name) throws InterruptedException {
        Errors.await(requests.command(Owners.ofThread(), new NamespaceCommand.Create(name), Result.Done.class));
    }

    @Override
    public void dropNamespace(String name) throws InterruptedException {
        try {
            dropAtOnce(name);
        } catch (WhatnotException e) {
            if (e.code() != ErrorCode.RESOURCE_EXHAUSTED) { // no other refusal may cost an element
                throw e;
            }
            named(name).deleteTree("/");
            dropAtOnce(name);
        }
    }

    private void dropAtOnce(String name) throws InterruptedException {
        Errors.await(requests.command(Owners.ofThread(), new NamespaceCommand.Drop(name), Result.Done.class));
    }

    @Override
    public Access access() {
        return new ClientAccess(requests);
    }

    @Override
    public Admin admin() {
        Supplier<NamespaceManager> other = operator;
        return new ClientAdmin(
                this,
                this::named,
                new Saving(this, requests, wire),
                new Founding(
                        wire,
                        context.options().endpoints().get(0),
                        context.options().requestMillis()),
                wallClock,
                other != null && other.get() instanceof ClientManager manager ? manager.requests : requests,
                () -> new StatusReader(wire, context.scheduler(), MEMBERS_WAIT).members(endpoints()));
    }

    @Override
    public void close() {
        Finishing bodies = context.bodies().close();
        ThreadLeases.forget(leases);
        try {
            if (!bodies.ended().isDone()) {
                bodies.ended().get(bodies.atMost().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            threads.execute(this::close); // the caller can't wait, but the session must outlast the bodies
            return;
        } catch (TimeoutException | ExecutionException e) {
            log.warn("a function under a lease still runs after it was interrupted; the client closes its session");
            bodies.ended().complete(null);
        }
        leaveCaches();
        closeSession();
    }

    private void leaveCaches() {
        try {
            caches.leave().get(CacheClient.LEAVE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            log.debug("other processes may drop the caches that this client has written", e);
        }
    }

    private void closeSession() {
        boolean interrupted = Thread.interrupted();
        CompletableFuture<Void> told = end();
        boolean lostOwnLease = Thread.interrupted(); // a body that closes the client still waits for the cluster
        try {
            if (!interrupted) {
                told.get(CLOSE_MILLIS + 500, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            interrupted = true;
        } catch (TimeoutException e) {
            log.warn("the session could not be closed; the cluster ends it after its ttl");
        } catch (ExecutionException e) {
            throw new IllegalStateException("could not close the client", e.getCause());
        } finally {
            letGo();
            if (interrupted || lostOwnLease) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The JVM exits. Waits briefly for the releases that are under way, and makes the application wait for all later ones. */
    void deliverReleases() {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        lock.run(() -> keeper.releases().stopAsync(() -> lock.later(() -> confirmed.complete(null))));
        try {
            confirmed.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            log.warn(
                    "the cluster has not confirmed the release of a closed lease; it ends with its session at the latest");
        }
    }

    /** The id of the present session; 0 if there is none. */
    public long sessionId() {
        return lock.get(() ->
                Optional.ofNullable(keeper.current()).map(ClientSession::id).orElse(0L));
    }

    /** Sets the last step of closing. */
    void afterClosing(Runnable step) {
        afterClosing = step;
    }

    /** Sends admin commands through another client, because nodes accept them only from trusted clients. */
    void administerBy(Supplier<NamespaceManager> client) {
        operator = client;
    }

    /** Tells the client that its only configured endpoint is the elastic node in this process. */
    void followOwnInstance(
            long foundingMillis, LongSupplier waitMillis, Supplier<String> waitsFor, Supplier<V1.StatusReply> status) {
        context.start().await(foundingMillis, waitMillis, waitsFor);
        lock.run(() -> view.followOwnInstance(status));
    }

    /** Makes this the client of the application, which answers for the node in its process. */
    void own(OwnNode node) {
        ownNode = node;
        lock.run(() -> {
            keeper.onOpening(node::sessionIs);
            keeper.onLeaseEpoch(node::leasesAreOf);
        });
        node.watchClient(() -> lock.get(keeper::awaitsSession));
    }

    /** Whether the client has sent all that it has decided to send. A test clock must not run ahead of that. */
    public boolean isIdle() {
        return lock.isIdle();
    }

    /** Returns the sender of this client's commands and reads. */
    Requests requests() {
        return requests;
    }

    /** Like {@link #close}, without blocking. */
    CompletableFuture<Void> closeAsync() {
        Finishing bodies = context.bodies().close();
        return atMost(bodies.atMost().toMillis(), bodies.ended())
                .thenCompose(ended -> atMost(CacheClient.LEAVE_MILLIS, caches.leave()))
                .thenCompose(left -> end())
                .thenRun(this::letGo);
    }

    private CompletableFuture<Void> atMost(long millis, CompletableFuture<Void> step) {
        Scheduler.Timer timer = context.scheduler().schedule(millis, () -> step.complete(null));
        return step.thenRun(timer::cancel);
    }

    /** Ends the session and all watches. Completes when the cluster confirms, or after a short timeout. */
    private CompletableFuture<Void> end() {
        long deadline = context.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS);
        return lock.get(() -> {
            if (ended == null) { // a second caller waits for the same confirmation
                CompletableFuture<Void> told = new CompletableFuture<>();
                ended = told;
                watches.close();
                keeper.close(() -> told.complete(null), deadline);
            }
            return Objects.requireNonNull(ended);
        });
    }

    private void letGo() {
        lock.run(keeper.sender()::close);
        if (released.compareAndSet(false, true)) {
            try {
                release.run();
            } finally {
                afterClosing.run();
            }
        }
    }
}
