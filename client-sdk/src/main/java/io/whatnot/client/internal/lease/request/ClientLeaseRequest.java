package io.whatnot.client.internal.lease.request;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.QueuePosition;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Durations;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.PendingAcquire;
import io.whatnot.client.internal.lease.transaction.CallingThread;
import io.whatnot.client.internal.lease.transaction.CallingThread.Form;
import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import io.whatnot.client.internal.lease.transaction.LeaseSource;
import io.whatnot.client.internal.lease.transaction.TakenLease;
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
 * @param isReleaseAwaited whether {@code close} always waits for the release
 */
public record ClientLeaseRequest(
        LeaseSource source,
        List<Target> targets,
        Duration ttl,
        @Nullable Duration waitTimeout,
        String label,
        @Nullable String owner,
        @Nullable Consumer<QueuePosition> onQueued,
        boolean isCached,
        boolean isReleaseAwaited)
        implements LeaseRequest {
    public ClientLeaseRequest(LeaseSource source, List<Target> targets) {
        this(source, targets, Duration.ZERO, null, "", null, null, false, false);
    }

    @Override
    public ClientLeaseRequest prefix() {
        List<Target> prefixes = targets.stream()
                .map(target -> new Target(target.path(), Scope.PREFIX, target.mode(), target.slots(), null))
                .toList();
        return new ClientLeaseRequest(
                source, prefixes, ttl, waitTimeout, label, owner, onQueued, isCached, isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest shared() {
        List<Target> shared = targets.stream().map(Target::shared).toList();
        return new ClientLeaseRequest(
                source, shared, ttl, waitTimeout, label, owner, onQueued, isCached, isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest cached() {
        return new ClientLeaseRequest(
                source, targets, ttl, waitTimeout, label, owner, onQueued, true, isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest ttl(Duration ttl) {
        if (ttl.isZero()) {
            throw new IllegalArgumentException(
                    "the ttl of a lease is 0, but must be from 100 ms to a day; for a lease that lasts as"
                            + " long as its session, remove ttl");
        }
        return new ClientLeaseRequest(
                source, targets, ttl, waitTimeout, label, owner, onQueued, isCached, isReleaseAwaited);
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
                isCached,
                isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest label(String label) {
        return new ClientLeaseRequest(
                source, targets, ttl, waitTimeout, label, owner, onQueued, isCached, isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest owner(String owner) {
        return new ClientLeaseRequest(
                source, targets, ttl, waitTimeout, label, owner, onQueued, isCached, isReleaseAwaited);
    }

    @Override
    public ClientLeaseRequest onQueued(Consumer<QueuePosition> listener) {
        return new ClientLeaseRequest(
                source,
                targets,
                ttl,
                waitTimeout,
                label,
                owner,
                Objects.requireNonNull(listener),
                isCached,
                isReleaseAwaited);
    }

    /** For a lease that other clients list or run into on purpose, as that of an election. Its {@code close} waits for the release. */
    public static LeaseRequest awaitingRelease(LeaseRequest request) {
        ClientLeaseRequest it = (ClientLeaseRequest) request;
        return new ClientLeaseRequest(
                it.source, it.targets, it.ttl, it.waitTimeout, it.label, it.owner, it.onQueued, it.isCached, true);
    }

    @Override
    public LeaseContext acquire() throws InterruptedException {
        return acquire(Form.ACQUIRE);
    }

    public HeldLease acquire(Form form) throws InterruptedException {
        CallingThread thread = new CallingThread(source, form, owner, waitTimeout);
        // A request that need not wait would never notice it.
        if ((isCached || thread.hasTransaction()) && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return acquire(thread, Errors::await);
    }

    /** After an interrupt, the request stays queued and the thread keeps its interrupt flag. */
    public HeldLease acquireUninterruptibly(Form form) {
        return acquire(new CallingThread(source, form, owner, waitTimeout), Errors::awaitUninterruptibly);
    }

    private <E extends Exception> HeldLease acquire(CallingThread thread, CallingThread.Await<E> await) throws E {
        return thread.acquire(command(), await, (command, user) -> {
            HeldLease use = isCached
                    ? context().lock().get(() -> source.keeper().cache().tryUse(command, user))
                    : null;
            if (use != null) {
                return use;
            }
            PendingAcquire call = start(command, user);
            try {
                return (HeldLease) await.on(call.granted());
            } catch (Exception e) {
                if (e instanceof InterruptedException) {
                    takeBack(call);
                }
                throw e;
            }
        });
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
        LeaseCommand.Acquire command = command();
        DatabaseTransaction transaction = waitTimeout == null ? DatabaseTransaction.current() : null;
        if (transaction != null && transaction.mayBlock(command)) { // its thread may wait for the future
            command = command.waiting(Durations.millis(transaction.defaultWait()));
        }
        PendingAcquire call = start(command, owner == null ? Owners.FRESH : Owners.checked(owner));
        return ClientFuture.of(
                call.granted().thenApply(lease -> {
                    TakenLease.track((HeldLease) lease, source, owner);
                    return type.cast(lease);
                }),
                context().callbacks(),
                () -> takeBack(call),
                LeaseContext::releaseAsync);
    }

    @Override
    public <T extends @Nullable Object> T call(LeaseBody<T> body) throws Exception {
        try (LeaseContext lease = acquire(Form.CALL)) {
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

    /** The command for this request. Without a wait time, it has the longest. */
    public LeaseCommand.Acquire command() {
        long waitMillis = waitTimeout == null ? LeaseCommand.TTL_MILLIS_MAX : Durations.millis(waitTimeout);
        return new LeaseCommand.Acquire(
                source.namespace(), targets, Durations.millis(ttl), waitMillis, label, isCached, 0, !isReleaseAwaited);
    }

    private PendingAcquire start(LeaseCommand.Acquire command, String user) {
        return context().lock().get(() -> PendingAcquire.start(source.keeper(), command, user, onQueued));
    }

    private void takeBack(PendingAcquire call) {
        call.granted().thenAccept(LeaseContext::releaseAsync); // first: the grant may be on its way
        context().lock().run(call::takeBack);
    }

    private ClientContext context() {
        return source.keeper().context();
    }

    @Override
    public String toString() {
        return targets + " in " + source.namespace();
    }
}
