package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An immutable request for a lease. */
public record ClientLeaseRequest(
        LeaseKeeper keeper,
        String namespace,
        List<Target> targets,
        Duration ttl,
        Duration waitTimeout,
        String label,
        @Nullable String owner,
        @Nullable Consumer<QueuePosition> onQueued,
        boolean isCached)
        implements LeaseRequest {
    public ClientLeaseRequest(LeaseKeeper keeper, String namespace, List<Target> targets) {
        this(
                keeper,
                namespace,
                targets,
                Duration.ZERO,
                Duration.ofMillis(LeaseCommand.TTL_MILLIS_MAX),
                "",
                null,
                null,
                false);
    }

    @Override
    public ClientLeaseRequest prefix() {
        List<Target> prefixes = targets.stream()
                .map(target -> new Target(target.path(), Scope.PREFIX, target.mode(), target.slots(), null))
                .toList();
        return new ClientLeaseRequest(keeper, namespace, prefixes, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest shared() {
        List<Target> shared = targets.stream().map(Target::shared).toList();
        return new ClientLeaseRequest(keeper, namespace, shared, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest cached() {
        return new ClientLeaseRequest(keeper, namespace, targets, ttl, waitTimeout, label, owner, onQueued, true);
    }

    @Override
    public ClientLeaseRequest ttl(Duration ttl) {
        if (ttl.isZero()) {
            throw new IllegalArgumentException(
                    "the ttl of a lease is 0, but must be from 100 ms to a day; for a lease that lasts as"
                            + " long as its session, remove ttl");
        }
        return new ClientLeaseRequest(keeper, namespace, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest waitTimeout(Duration timeout) {
        return new ClientLeaseRequest(keeper, namespace, targets, ttl, timeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest label(String label) {
        return new ClientLeaseRequest(keeper, namespace, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest owner(String owner) {
        return new ClientLeaseRequest(keeper, namespace, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest onQueued(Consumer<QueuePosition> listener) {
        return new ClientLeaseRequest(
                keeper, namespace, targets, ttl, waitTimeout, label, owner, Objects.requireNonNull(listener), isCached);
    }

    @Override
    public LeaseContext acquire() throws InterruptedException {
        LeaseCommand.Acquire command = command();
        String user = blockingOwner();
        if (isCached && Thread.interrupted()) { // a use that need not wait would never notice it
            throw new InterruptedException();
        }
        LeaseContext use = tryUse(command, user);
        if (use != null) {
            return use;
        }
        LeaseAsk ask = ask(command, user);
        try {
            return Errors.await(ask.granted());
        } catch (InterruptedException e) {
            takeBack(ask);
            throw e;
        }
    }

    /** Acquires the lease. After an interrupt, the request stays queued and the thread keeps its interrupt flag. */
    LeaseContext acquireUninterruptibly() {
        LeaseCommand.Acquire command = command();
        String user = blockingOwner();
        LeaseContext use = tryUse(command, user);
        return use != null
                ? use
                : Errors.awaitUninterruptibly(ask(command, user).granted());
    }

    @Override
    public Optional<LeaseContext> tryAcquire() throws InterruptedException {
        try {
            return Optional.of(waitTimeout(Duration.ZERO).acquire());
        } catch (LockTimeoutException busy) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<LeaseContext> acquireAsync() {
        return acquireAsync(LeaseContext.class);
    }

    <L extends LeaseContext> CompletableFuture<L> acquireAsync(Class<L> type) {
        LeaseAsk ask = ask(command(), owner == null ? Owners.FRESH : Owners.checked(owner));
        return ClientFuture.of(
                ask.granted().thenApply(type::cast),
                keeper.context().callbacks(),
                () -> takeBack(ask),
                LeaseContext::releaseAsync);
    }

    @Override
    public <T extends @Nullable Object> T call(LeaseBody<T> body) throws Exception {
        try (LeaseContext lease = acquire()) {
            return lease.call(body.under(lease));
        }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(Executor executor, LeaseBody<T> body) {
        String bodyOwner = owner == null ? Owners.ofBody(keeper.context()) : owner;
        AsyncBody<T> work = new AsyncBody<>(keeper.context(), body, bodyOwner);
        return UnderLease.start(owner(bodyOwner).acquireAsync(), lease -> work.begin(lease, executor), work::abandon);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> composeAsync(
            Function<LeaseContext, ? extends CompletionStage<T>> body) {
        return UnderLease.start(acquireAsync(), body, () -> {});
    }

    private LeaseCommand.Acquire command() {
        return new LeaseCommand.Acquire(
                namespace, targets, Durations.millis(ttl), Durations.millis(waitTimeout), label, isCached, 0);
    }

    private String blockingOwner() {
        return owner == null ? Owners.ofThread() : Owners.checked(owner);
    }

    private @Nullable LeaseContext tryUse(LeaseCommand.Acquire command, String user) {
        return isCached ? keeper.context().lock().get(() -> keeper.cached().tryUse(command, user)) : null;
    }

    private LeaseAsk ask(LeaseCommand.Acquire command, String user) {
        return keeper.context().lock().get(() -> LeaseAsk.start(keeper, command, user, onQueued));
    }

    private void takeBack(LeaseAsk ask) {
        ask.granted().thenAccept(LeaseContext::releaseAsync); // first: the grant may be on its way
        keeper.context().lock().run(ask::takeBack);
    }

    @Override
    public String toString() {
        return targets + " in " + namespace;
    }
}
