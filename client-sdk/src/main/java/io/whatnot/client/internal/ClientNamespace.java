package io.whatnot.client.internal;

import io.whatnot.client.ClusterCounter;
import io.whatnot.client.ClusterLatch;
import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Codec;
import io.whatnot.client.Consistency;
import io.whatnot.client.KeptElement;
import io.whatnot.client.Leadership;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.Op;
import io.whatnot.client.PathElement;
import io.whatnot.client.Prune;
import io.whatnot.client.Put;
import io.whatnot.client.RateLimiter;
import io.whatnot.client.Saved;
import io.whatnot.client.SubtreeCache;
import io.whatnot.client.Topic;
import io.whatnot.client.TransactionRequest;
import io.whatnot.client.WaitForGraph;
import io.whatnot.client.WatchRequest;
import io.whatnot.client.internal.backup.Export;
import io.whatnot.client.internal.backup.Import;
import io.whatnot.client.internal.backup.Source;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.coherence.CacheClient;
import io.whatnot.client.internal.connection.WaitsReader;
import io.whatnot.client.internal.lease.jdk.Holdings;
import io.whatnot.client.internal.lease.jdk.LeaseLock;
import io.whatnot.client.internal.lease.jdk.LeaseReadWriteLock;
import io.whatnot.client.internal.lease.jdk.PoolSemaphore;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.client.internal.lease.request.ClientPool;
import io.whatnot.client.internal.lease.transaction.LeaseSource;
import io.whatnot.client.internal.recipe.CountingLatch;
import io.whatnot.client.internal.recipe.Election;
import io.whatnot.client.internal.recipe.PutAgain;
import io.whatnot.client.internal.recipe.RecipeContext;
import io.whatnot.client.internal.recipe.RunOnce;
import io.whatnot.client.internal.recipe.SharedRateLimiter;
import io.whatnot.client.internal.recipe.WatchedCache;
import io.whatnot.client.internal.recipe.WatchedTopic;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.client.internal.watch.ClientWatchRequest;
import io.whatnot.client.internal.watch.WatchStream;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.PruneCommand;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Transaction;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The client's implementation of a namespace. */
final class ClientNamespace implements Namespace, CacheClient.Owner {
    private final ClientContext context;
    private final Requests requests;
    private final LeaseSource leases;
    private final Holdings holdings;
    private final WatchStream watches;
    private final RecipeContext recipes;
    private final WaitsReader history;
    private final Listings listings;
    private final Saving saving;
    private final CacheClient caches;
    private final String name;

    ClientNamespace(
            Requests requests,
            LeaseSource leases,
            Holdings holdings,
            WatchStream watches,
            RecipeContext recipes,
            WaitsReader history,
            Saving saving,
            CacheClient caches) {
        this.context = requests.context();
        this.requests = requests;
        this.leases = leases;
        this.holdings = holdings;
        this.watches = watches;
        this.recipes = recipes;
        this.history = history;
        this.saving = saving;
        this.caches = caches;
        this.name = leases.namespace();
        this.listings = new Listings(requests, name);
    }

    @Override
    public CacheClient caches() {
        return caches;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public PathElement element(String path) {
        return element(AbsolutePath.parse(path));
    }

    @Override
    public PathElement element(AbsolutePath path) {
        return new PathElement(this, path);
    }

    // ---- locks

    @Override
    public Namespace releasingEarly() {
        LeaseSource early = new LeaseSource(leases.keeper(), name, true);
        return new ClientNamespace(requests, early, holdings, watches, recipes, history, saving, caches);
    }

    @Override
    public ClientLeaseRequest lease(String path) {
        return leaseAll(Target.element(path));
    }

    @Override
    public ClientLeaseRequest leaseAll(Target... targets) {
        return new ClientLeaseRequest(leases, List.of(targets));
    }

    @Override
    public Lock lock(String path) {
        return lock(lease(path));
    }

    @Override
    public Lock cachedLock(String path) {
        return lock(lease(path).cached());
    }

    private Lock lock(ClientLeaseRequest request) {
        return new LeaseLock(request, holdings, context.scheduler());
    }

    @Override
    public ReadWriteLock readWriteLock(String path) {
        return new LeaseReadWriteLock(lock(lease(path).shared()), lock(path));
    }

    @Override
    public ReadWriteLock cachedReadWriteLock(String path) {
        return new LeaseReadWriteLock(lock(lease(path).shared().cached()), cachedLock(path));
    }

    @Override
    public Result.Locks locks(String path, Scope scope) throws InterruptedException {
        return locks(path, scope, Consistency.LINEARIZABLE);
    }

    @Override
    public Result.Locks locks(String path, Scope scope, Consistency consistency) throws InterruptedException {
        Query query = new Query.Locks(name, AbsolutePath.parse(path), scope, Query.PAGE_MAX);
        return Errors.await(requests.read(query, consistency, Result.Locks.class));
    }

    @Override
    public Result.Waits waits(String path, Instant from, Instant to, int limit) throws InterruptedException {
        return history.read(name, AbsolutePath.parse(path), from, to, limit);
    }

    @Override
    public ClientPool pool(String path) {
        return new ClientPool(requests, leases, AbsolutePath.parse(path));
    }

    @Override
    public List<Result.PoolView> pools() throws InterruptedException {
        return requests.readAll(
                last -> new Query.Pools(name, last == null ? null : last.path(), Query.PAGE_MAX),
                Consistency.LINEARIZABLE,
                Result.Pools.class,
                Result.Pools::pools,
                Result.Pools::more);
    }

    @Override
    public ClusterSemaphore semaphore(String path) {
        return new PoolSemaphore(requests, holdings, name, pool(path), OptionalLong.empty());
    }

    @Override
    public ClusterSemaphore semaphore(String path, long size) {
        return new PoolSemaphore(requests, holdings, name, pool(path), OptionalLong.of(size));
    }

    @Override
    public Topic<Value> topic(String path) {
        return new WatchedTopic<>(this, AbsolutePath.parse(path), value -> value, value -> value);
    }

    @Override
    public <V> Topic<V> topic(String path, Codec<V> codec) {
        Objects.requireNonNull(codec, "codec must not be null");
        return new WatchedTopic<>(this, AbsolutePath.parse(path), codec::encode, codec::decode);
    }

    @Override
    public RateLimiter rateLimiter(String path, int permits, Duration period) {
        return new SharedRateLimiter(recipes, requests::mayHaveLevel, this, AbsolutePath.parse(path), permits, period);
    }

    @Override
    public ClusterCounter counter(String path, Put how) {
        return new ClientCounter(
                requests, name, AbsolutePath.parse(path), Objects.requireNonNull(how, "how must not be null"));
    }

    @Override
    public ClusterLatch latch(String path, long count) {
        return new CountingLatch(this, AbsolutePath.parse(path), count);
    }

    @Override
    public boolean runOnce(String path, Instant due, LeaseRequest.LeaseTask job) throws Exception {
        return new RunOnce(recipes, this, AbsolutePath.parse(path)).run(due, job, leases.transaction());
    }

    @Override
    public Leadership leadership(String path) {
        Query.Locks locks = new Query.Locks(name, AbsolutePath.parse(path), Scope.ELEMENT, Query.PAGE_MAX);
        return new Election(
                recipes, this, locks.path(), () -> requests.read(locks, Consistency.LINEARIZABLE, Result.Locks.class));
    }

    @Override
    public WaitForGraph waitForGraph(String path, Scope scope) throws InterruptedException {
        return WaitForGraph.of(locks(path, scope));
    }

    // ---- elements

    @Override
    public Revision register(String path) throws InterruptedException {
        return Errors.await(sendRegister(path, blocking(Put.with())));
    }

    @Override
    public CompletableFuture<Revision> registerAsync(String path, Put how) {
        return requests.forUser(sendRegister(path, how));
    }

    @Override
    public PathElement registerUnique(String parent) throws InterruptedException {
        return registerUnique(parent, Value.NONE, Put.with());
    }

    @Override
    public PathElement registerUnique(String parent, Value value, Put how) throws InterruptedException {
        return Errors.await(sendRegisterUnique(parent, value, blocking(how)));
    }

    @Override
    public CompletableFuture<PathElement> registerUniqueAsync(String parent, Value value, Put how) {
        return requests.forUser(sendRegisterUnique(parent, value, how));
    }

    private CompletableFuture<PathElement> sendRegisterUnique(String parent, Value value, Put how) {
        return change(Op.Kind.REGISTER_UNIQUE, parent, value, how, Result.Registered.class)
                .thenApply(registered -> element(registered.path()));
    }

    private CompletableFuture<Revision> sendRegister(String path, Put how) {
        return change(Op.Kind.REGISTER, path, Value.NONE, how, Result.Done.class)
                .thenApply(Result.Done::revision);
    }

    @Override
    public Result.Written put(String path, Value value) throws InterruptedException {
        return put(path, value, Put.with());
    }

    @Override
    public Result.Written put(String path, Value value, Put how) throws InterruptedException {
        return Errors.await(sendPut(path, value, blocking(how)));
    }

    @Override
    public CompletableFuture<Result.Written> putAsync(String path, Value value, Put how) {
        return requests.forUser(sendPut(path, value, how));
    }

    private CompletableFuture<Result.Written> sendPut(String path, Value value, Put how) {
        CompletableFuture<Result.Written> answer = change(Op.Kind.PUT, path, value, how, Result.Written.class);
        return how.comparesWithZero() ? Changes.comparingWithZero(answer) : answer;
    }

    @Override
    public Optional<ElementView> get(String path) throws InterruptedException {
        return get(path, Consistency.LINEARIZABLE);
    }

    @Override
    public Optional<ElementView> get(String path, Consistency consistency) throws InterruptedException {
        return Errors.await(sendGet(path, consistency));
    }

    @Override
    public CompletableFuture<Optional<ElementView>> getAsync(String path, Consistency consistency) {
        return requests.forUser(sendGet(path, consistency));
    }

    private CompletableFuture<Optional<ElementView>> sendGet(String path, Consistency consistency) {
        return requests.read(new Query.Get(name, AbsolutePath.parse(path)), consistency, Result.Found.class)
                .thenApply(Result.Found::element);
    }

    @Override
    public boolean exists(String path) throws InterruptedException {
        return get(path).isPresent();
    }

    @Override
    public PathElement closest(String path) throws InterruptedException {
        Result.Found found = Errors.await(requests.read(
                new Query.Closest(name, AbsolutePath.parse(path)), Consistency.LINEARIZABLE, Result.Found.class));
        return element(found.element()
                .orElseThrow(() -> Errors.of(new Result.Refused(
                        ErrorCode.PERMISSION_DENIED,
                        "this user may read no registered element at or above " + path + " in namespace " + name
                                + "; register one where the user may read, or ask an administrator of the cluster")))
                .path());
    }

    @Override
    public List<ElementView> children(String path) throws InterruptedException {
        return listings.all(AbsolutePath.parse(path), false);
    }

    @Override
    public List<ElementView> children(String path, String beginning, int limit, Consistency consistency)
            throws InterruptedException {
        return listings.children(AbsolutePath.parse(path), beginning, limit, consistency);
    }

    @Override
    public List<ElementView> subtree(String path) throws InterruptedException {
        return listings.all(AbsolutePath.parse(path), true);
    }

    @Override
    public void forEachBelow(String path, Consumer<? super ElementView> action) throws InterruptedException {
        listings.forEach(AbsolutePath.parse(path), true, action);
    }

    @Override
    public void forEachChild(String path, Consumer<? super ElementView> action) throws InterruptedException {
        listings.forEach(AbsolutePath.parse(path), false, action);
    }

    @Override
    public Revision delete(String path) throws InterruptedException {
        return delete(path, Put.with());
    }

    @Override
    public Revision delete(String path, Put how) throws InterruptedException {
        return Errors.await(sendDelete(path, false, blocking(how)).thenApply(Result.Deleted::revision));
    }

    @Override
    public CompletableFuture<Revision> deleteAsync(String path, Put how) {
        return requests.forUser(sendDelete(path, false, how).thenApply(Result.Deleted::revision));
    }

    @Override
    public Result.Deleted deleteRecursive(String path, Put how) throws InterruptedException {
        return Errors.await(sendDelete(path, true, blocking(how)));
    }

    private CompletableFuture<Result.Deleted> sendDelete(String path, boolean recursive, Put how) {
        return change(
                recursive ? Op.Kind.DELETE_RECURSIVE : Op.Kind.DELETE, path, Value.NONE, how, Result.Deleted.class);
    }

    @Override
    public long deleteTree(String path) throws InterruptedException {
        return deleteTree(path, deleted -> {});
    }

    @Override
    public long deleteTree(String path, LongConsumer progress) throws InterruptedException {
        String owner = Owners.ofThread();
        return new TreeDeletion(
                        this,
                        listings,
                        paths -> requests.command(owner, deletionOf(paths), Result.Transacted.class),
                        progress)
                .delete(AbsolutePath.parse(path));
    }

    private Transaction deletionOf(List<AbsolutePath> paths) {
        List<Transaction.Operation> deletes = paths.stream()
                .<Transaction.Operation>map(path -> new Transaction.Operation.Change(
                        new ElementCommand.Delete(name, path, true, ElementCommand.Condition.NONE, 0)))
                .toList();
        return new Transaction(name, List.of(), deletes, List.of());
    }

    @Override
    public TransactionRequest transact() {
        return new ClientTransactionRequest(requests, name);
    }

    // ---- pruning

    @Override
    public Revision prunePolicy(String path, Prune policy) throws InterruptedException {
        return Errors.await(sendPolicy(Owners.ofThread(), path, policy));
    }

    @Override
    public CompletableFuture<Revision> prunePolicyAsync(String path, Prune policy) {
        return requests.forUser(sendPolicy("", path, policy));
    }

    private CompletableFuture<Revision> sendPolicy(String owner, String path, Prune policy) {
        Objects.requireNonNull(policy, "policy must not be null");
        return requests.commandUnder(
                        owner, named -> setting(name, path, policy, named.number(policy.leaseId())), Result.Done.class)
                .thenApply(Result.Done::revision);
    }

    /** The command that sets a policy. */
    static PruneCommand setting(String name, String path, Prune policy, long lease) {
        return new PruneCommand.SetPolicy(
                name, AbsolutePath.parse(path), Durations.millis(policy.idleAfter()), policy.retainValues(), lease);
    }

    @Override
    public Revision removePrunePolicy(String path) throws InterruptedException {
        return Errors.await(send(Owners.ofThread(), new PruneCommand.RemovePolicy(name, AbsolutePath.parse(path), 0)));
    }

    @Override
    public CompletableFuture<Revision> removePrunePolicyAsync(String path) {
        return requests.forUser(send("", new PruneCommand.RemovePolicy(name, AbsolutePath.parse(path), 0)));
    }

    @Override
    public List<Result.PolicyView> prunePolicies() throws InterruptedException {
        return requests.readAll(
                last -> new Query.PrunePolicies(name, last == null ? null : last.path(), Query.PAGE_MAX),
                Consistency.LINEARIZABLE,
                Result.PrunePolicies.class,
                Result.PrunePolicies::policies,
                Result.PrunePolicies::more);
    }

    @Override
    public void touch(String path) throws InterruptedException {
        Errors.await(send(Owners.ofThread(), new PruneCommand.Touch(name, AbsolutePath.parse(path))));
    }

    @Override
    public CompletableFuture<Void> touchAsync(String path) {
        return requests.forUser(
                send("", new PruneCommand.Touch(name, AbsolutePath.parse(path))).thenApply(done -> null));
    }

    private CompletableFuture<Revision> send(String owner, PruneCommand command) {
        return requests.command(owner, command, Result.Done.class).thenApply(Result.Done::revision);
    }

    // ---- export, import and kept elements

    @Override
    public long exportTo(OutputStream out) throws IOException, InterruptedException {
        return Export.of(Source.current(requests), name).writeTo(out);
    }

    @Override
    public Saved exportNewestTo(OutputStream out) throws IOException, InterruptedException {
        return saving.exportNewest(name, out);
    }

    @Override
    public long importFrom(InputStream in) throws IOException, InterruptedException {
        return new Import(this, requests).readFrom(in);
    }

    @Override
    public KeptElement keep(String path, Value value, Put how) throws InterruptedException {
        return Errors.awaitOrClose(keepAsync(path, value, how), KeptElement::close);
    }

    @Override
    public CompletableFuture<KeptElement> keepAsync(String path, Value value, Put how) {
        return PutAgain.start(recipes, this, path, value, how, requests::session);
    }

    // ---- watches

    @Override
    public WatchRequest watch(String path) {
        return new ClientWatchRequest(watches, name, AbsolutePath.parse(path));
    }

    @Override
    public <V> SubtreeCache<V> cache(String path, SubtreeCache.Parser<V> parser) throws InterruptedException {
        return Errors.awaitOrClose(cacheAsync(path, parser), SubtreeCache::close);
    }

    @Override
    public <V> CompletableFuture<SubtreeCache<V>> cacheAsync(String path, SubtreeCache.Parser<V> parser) {
        return WatchedCache.start(context, watches.listeners, this, AbsolutePath.parse(path), parser);
    }

    // ---- owners and leases

    /** The default owner of a blocking call is the calling thread. */
    private static Put blocking(Put how) {
        return how.owner() == null ? how.owner(Owners.ofThread()) : how;
    }

    private <R extends Result> CompletableFuture<R> change(
            Op.Kind kind, String path, Value value, Put how, Class<R> type) {
        String owner = how.owner() == null ? Owners.FRESH : Owners.checked(how.owner());
        return requests.commandUnder(
                owner,
                named -> Changes.command(kind, name, AbsolutePath.parse(path), value, how, named.number(how)),
                type);
    }

    @Override
    public String toString() {
        return name;
    }
}
