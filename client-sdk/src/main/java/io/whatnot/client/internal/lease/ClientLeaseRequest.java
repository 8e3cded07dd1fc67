package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.BlockingAsk.Form;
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

/**
 * An immutable request for a lease.
 *
 * @param waitTimeout null for the default
 */
public record ClientLeaseRequest(
        LeaseSource source,
        List<Target> targets,
        Duration ttl,
        @Nullable Duration waitTimeout,
        String label,
        @Nullable String owner,
        @Nullable Consumer<QueuePosition> onQueued,
        boolean isCached)
        implements LeaseRequest {
    public ClientLeaseRequest(LeaseSource source, List<Target> targets) {
        this(source, targets, Duration.ZERO, null, "", null, null, false);
    }

    @Override
    public ClientLeaseRequest prefix() {
        List<Target> prefixes = targets.stream()
                .map(target -> new Target(target.path(), Scope.PREFIX, target.mode(), target.slots(), null))
                .toList();
        return new ClientLeaseRequest(source, prefixes, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest shared() {
        List<Target> shared = targets.stream().map(Target::shared).toList();
        return new ClientLeaseRequest(source, shared, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest cached() {
        return new ClientLeaseRequest(source, targets, ttl, waitTimeout, label, owner, onQueued, true);
    }

    @Override
    public ClientLeaseRequest ttl(Duration ttl) {
        if (ttl.isZero()) {
            throw new IllegalArgumentException(
                    "the ttl of a lease is 0, but must be from 100 ms to a day; for a lease that lasts as"
                            + " long as its session, remove ttl");
        }
        return new ClientLeaseRequest(source, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest waitTimeout(Duration timeout) {
        return new ClientLeaseRequest(
                source,
                targets,
                ttl,
                Objects.requireNonNull(timeout, "timeout must not be null"),
                label,
                owner,
                onQueued,
                isCached);
    }

    @Override
    public ClientLeaseRequest label(String label) {
        return new ClientLeaseRequest(source, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest owner(String owner) {
        return new ClientLeaseRequest(source, targets, ttl, waitTimeout, label, owner, onQueued, isCached);
    }

    @Override
    public ClientLeaseRequest onQueued(Consumer<QueuePosition> listener) {
        return new ClientLeaseRequest(
                source, targets, ttl, waitTimeout, label, owner, Objects.requireNonNull(listener), isCached);
    }

    @Override
    public LeaseContext acquire() throws InterruptedException {
        return new BlockingAsk(this, Form.ACQUIRE).acquire();
    }

    @Override
    public Optional<LeaseContext> tryAcquire() throws InterruptedException {
        if (waitTimeout != null && !waitTimeout.isZero()) {
            throw new IllegalArgumentException(
                    "the request for " + this + " has a waitTimeout, but tryAcquire() does not wait;"
                            + " remove the option, or call acquire() and catch LockTimeoutException");
        }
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
        LeaseCommand.Acquire command = command(waitTimeout);
        DatabaseTransaction transaction = waitTimeout == null ? DatabaseTransaction.current() : null;
        if (transaction != null && transaction.mayBlock(command)) { // its thread may wait for the future
            command = command(transaction.defaultWait());
        }
        LeaseAsk ask = ask(command, owner == null ? Owners.FRESH : Owners.checked(owner));
        return ClientFuture.of(
                ask.granted().thenApply(lease -> {
                    ((HeldLease) lease).takenAsynchronously(this);
                    return type.cast(lease);
                }),
                context().callbacks(),
                () -> takeBack(ask),
                LeaseContext::releaseAsync);
    }

    @Override
    public <T extends @Nullable Object> T call(LeaseBody<T> body) throws Exception {
        try (LeaseContext lease = new BlockingAsk(this, Form.CALL).acquire()) {
            return lease.call(body.under(lease));
        }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> callAsync(Executor executor, LeaseBody<T> body) {
        String bodyOwner = owner == null ? Owners.ofBody(context()) : owner;
        AsyncBody<T> work = new AsyncBody<>(context(), body, bodyOwner);
        return UnderLease.start(owner(bodyOwner).acquireAsync(), lease -> work.begin(lease, executor), work::abandon);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> composeAsync(
            Function<LeaseContext, ? extends CompletionStage<T>> body) {
        return UnderLease.start(acquireAsync(), body, () -> {});
    }

    /** @param wait null for the longest */
    LeaseCommand.Acquire command(@Nullable Duration wait) {
        long waitMillis = wait == null ? LeaseCommand.TTL_MILLIS_MAX : Durations.millis(wait);
        return new LeaseCommand.Acquire(
                source.namespace(), targets, Durations.millis(ttl), waitMillis, label, isCached, 0);
    }

    /**
     * Equal for the requests of this owner that differ only in how they wait. Claims are not reentrant, so theirs is also equal for
     * other owners and labels.
     */
    DatabaseTransaction.Request sameAs(String user) {
        LeaseCommand.Acquire command = command(Duration.ZERO);
        return command.isClaim()
                ? new DatabaseTransaction.Request(source.keeper(), label("").command(Duration.ZERO), "")
                : new DatabaseTransaction.Request(source.keeper(), command, user);
    }

    LeaseAsk ask(LeaseCommand.Acquire command, String user) {
        return context().lock().get(() -> LeaseAsk.start(source.keeper(), command, user, onQueued));
    }

    void takeBack(LeaseAsk ask) {
        ask.granted().thenAccept(LeaseContext::releaseAsync); // first: the grant may be on its way
        context().lock().run(ask::takeBack);
    }

    private ClientContext context() {
        return source.keeper().context();
    }

    @Override
    public String toString() {
        return targets + " in " + source.namespace();
    }
}
