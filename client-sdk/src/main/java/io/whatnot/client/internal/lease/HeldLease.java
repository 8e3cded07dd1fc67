package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.client.internal.lease.BlockingAsk.Form;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What a lease and a use of a cached lease have in common: all that follows from the time that is left, and the moment of the
 * release. That comes when the application has closed the lease, and each {@link DatabaseTransaction} that keeps it has ended.
 */
abstract class HeldLease implements LeaseContext {
    private static final int OPEN = 1;
    private static final int KEEPER = 2;

    final ClientContext context;

    /** {@link #OPEN} until the application closes it, plus a {@link #KEEPER} for each transaction. It stays at 0. */
    private final AtomicInteger users = new AtomicInteger(OPEN);

    /** Set before the application gets the lease. */
    private @Nullable ClientLeaseRequest request;

    /** Likewise; null after an asynchronous request. */
    private @Nullable Taking taking;

    /** Likewise; see {@link DatabaseTransaction#countLease}. */
    private long number;

    /** The calls of other threads than its taker that are running, or that have seen its loss. It has then been handed on. */
    private final AtomicInteger callsElsewhere = new AtomicInteger();

    private volatile Commits commits = Commits.NONE;

    /** What the transactions under a lease have done, in ascending order. */
    enum Commits {
        NONE,
        POSSIBLE,
        CERTAIN
    }

    /**
     * The blocking call that has taken a lease.
     *
     * @param threadOwner the thread's default owner at that time
     * @param returned completes when no other thread can be working under the lease, with whether one has closed it; null if it was not handed out
     */
    private record Taking(
            Form form,
            String owner,
            Thread thread,
            String threadOwner,
            @Nullable CompletableFuture<Boolean> returned) {}

    HeldLease(ClientContext context) {
        this.context = context;
    }

    /** Returns for how long it is certainly held. After it has returned 0, it always does. */
    abstract long leftNanos();

    /** Why it was lost; UNPROVEN if it was not. */
    abstract LossReason reason();

    /** Ends it, unless it has ended. The future completes when it no longer blocks others, as far as the client can tell. */
    abstract CompletableFuture<Void> release();

    /** Like {@link #release}, and waits as {@link #close} promises. */
    abstract void releaseAndWait();

    /** Returns for how long the cluster certainly has the lease unless it is released; negative if that time has passed. */
    abstract long provenNanos();

    /** Starts its ttl again. The future completes in an effect. */
    abstract CompletableFuture<Void> sendRenew();

    abstract String namespace();

    final void takenAsynchronously(ClientLeaseRequest asked) {
        request = asked;
        number = DatabaseTransaction.countLease();
    }

    /** The current thread has taken it by a blocking call. */
    final void takenBy(ClientLeaseRequest asked, Form form, String owner) {
        boolean hasDefaultOwner = asked.owner() == null;
        request = asked;
        number = number == 0 ? DatabaseTransaction.countLease() : number; // a transaction may have kept it
        taking = new Taking(
                form,
                owner,
                Thread.currentThread(),
                hasDefaultOwner ? owner : Owners.ofThread(),
                form == Form.ACQUIRE && hasDefaultOwner ? new CompletableFuture<>() : null);
        if (form != Form.CALL) {
            ThreadLeases.add(this);
        }
    }

    final LeaseSource source() {
        return Objects.requireNonNull(request).source();
    }

    final long number() {
        return number;
    }

    final boolean isTakenFor(String threadOwner) {
        return taking != null && taking.threadOwner.equals(threadOwner);
    }

    final boolean isOwnedBy(String owner) {
        return owner.equals(taking != null ? taking.owner : request != null ? request.owner() : null);
    }

    final boolean isTakenByThisThread() {
        return taking != null && taking.thread.equals(Thread.currentThread());
    }

    /** Whether another thread may be working under it, although its owner is the one that has acquired it. */
    final boolean isHandedOut() {
        return taking != null && taking.returned != null && !taking.returned.isDone();
    }

    /** Whether another thread may have written under it since this one has taken it. */
    final boolean mayHaveOtherWriters() {
        return taking != null
                && taking.returned != null
                && isTakenByThisThread()
                && taking.returned.getNow(true)
                && !ThreadLeases.isCalling(this);
    }

    /** Completes when a lease that was handed out is closed or lost. */
    final CompletableFuture<?> returnedOrLost() {
        return CompletableFuture.anyOf(Objects.requireNonNull(Objects.requireNonNull(taking).returned), lost());
    }

    /** Whether the transactions of the thread that has taken it need it. A {@code Lock} can't be handed on, so they always do. */
    final boolean protectsItsThread() {
        return isOpen()
                && callsElsewhere.get() == 0
                && (!releasesEarly() || Objects.requireNonNull(taking).form == Form.LOCK);
    }

    final boolean releasesEarly() {
        return request != null && request.source().releasesEarly();
    }

    @SuppressWarnings("ReferenceEquality") // one for each client
    final boolean isOf(LeaseKeeper keeper) {
        return context == keeper.context();
    }

    final boolean isIn(LeaseSource source) {
        return isOf(source.keeper()) && namespace().equals(source.namespace());
    }

    /** Whether it already keeps all others from writing what this target protects, in either mode. */
    final boolean protects(LeaseSource source, Target target) {
        if (!isIn(source)) {
            return false;
        }
        for (Target held : targets()) {
            boolean isAround = (held.scope() == Scope.PREFIX && !target.isClaim())
                    ? target.path().startsWith(held.path())
                    : (target.scope() == held.scope() && target.path().equals(held.path()));
            if (isAround && held.isClaim() == target.isClaim()) {
                return true;
            }
        }
        return false;
    }

    final boolean conflictsWith(LeaseCommand.Acquire other) {
        for (Target held : targets()) {
            for (Target asked : other.targets()) {
                if (held.conflictsWith(asked) && namespace().equals(other.namespace())) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public boolean isHeld() {
        return leftNanos() > 0;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(leftNanos());
    }

    @Override
    public void ensureHeld(Duration margin) {
        long left = leftNanos();
        if (left <= 0) {
            throw lostException("the lease on " + targets() + " may have ended");
        }
        if (Duration.ofNanos(left).compareTo(margin) < 0) {
            throw lostException(
                    "the lease on " + targets() + " is certain for only " + ReadableDuration.of(Duration.ofNanos(left))
                            + " more, but " + ReadableDuration.of(margin) + " are needed");
        }
    }

    final LeaseLostException lostException(String message) {
        return lostException(reason(), message);
    }

    private LeaseLostException lostException(LossReason why, String message) {
        return switch (commits) {
            case NONE -> new LeaseLostException(why, message);
            case POSSIBLE ->
                new LeaseLostException(why, Outcome.UNKNOWN, message + ". A transaction under it may have committed");
            case CERTAIN ->
                new LeaseLostException(why, Outcome.UNKNOWN, message + ". A transaction HAS COMMITTED under it before");
        };
    }

    /** A transaction that needed it has ended. */
    final void noteCommits(Commits more) {
        if (more.compareTo(commits) > 0) {
            commits = more;
        }
    }

    final LeaseLostException noLongerHeld() {
        return lostException("the lease on " + targets() + " is no longer held");
    }

    @Override
    public <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        if (taking == null || isTakenByThisThread()) {
            return run(body);
        }
        callsElsewhere.incrementAndGet();
        try {
            return run(body);
        } finally {
            if (isHeld()) {
                callsElsewhere.decrementAndGet();
            }
        }
    }

    private <T extends @Nullable Object> T run(Callable<T> body) throws Exception {
        if (!isHeld()) {
            throw noLongerHeld();
        }
        if (request != null && !isTakenByThisThread() && !ThreadLeases.isCalling(this)) {
            DatabaseTransaction.entered(this, request.source());
        }
        return ThreadLeases.call(
                this,
                () -> context.bodies()
                        .call(
                                this,
                                body,
                                why -> lostException(
                                        why, "the lease on " + targets() + " was lost during the work: " + why)));
    }

    // ---- ending

    @Override
    public final CompletableFuture<Void> releaseAsync() {
        Runnable returned = taking == null ? () -> {} : closing();
        CompletableFuture<Void> release = letGo() ? release() : CompletableFuture.completedFuture(null);
        release.whenComplete((_, _) -> returned.run());
        return ClientFuture.of(release, context.callbacks());
    }

    @Override
    public final void close() {
        Runnable returned = closing();
        try {
            if (letGo()) {
                releaseAndWait();
            }
        } finally {
            returned.run();
        }
    }

    /** Lets the thread's transaction keep it. Returns what must run after the release, if it is released now. */
    private Runnable closing() {
        if (request == null || !isOpen()) {
            return () -> {};
        }
        CompletableFuture<Boolean> back = taking == null ? null : taking.returned;
        boolean isElsewhere = !isTakenByThisThread();
        Runnable returned = back == null ? () -> {} : () -> back.complete(isElsewhere);
        DatabaseTransaction transaction = request.source().transaction();
        if (transaction == null) {
            return returned;
        }
        transaction.closes(this, taking == null ? null : request.sameAs(taking.owner));
        if (back == null || !isElsewhere) {
            return returned;
        }
        transaction.afterEnd(returned);
        return () -> {};
    }

    /** Returns whether no transaction keeps it. */
    private boolean letGo() {
        return users.updateAndGet(all -> all & ~OPEN) == 0;
    }

    /** Whether the application has yet to close it. */
    final boolean isOpen() {
        return (users.get() & OPEN) != 0;
    }

    /** Only for a transaction that keeps it. */
    final void reopen() {
        users.updateAndGet(all -> all | OPEN);
    }

    /** Returns false if it is released already. */
    final boolean addKeeper() {
        return users.updateAndGet(all -> all == 0 ? 0 : all + KEEPER) != 0;
    }

    /** Returns whether it must be released now. */
    final boolean removeKeeper() {
        return users.addAndGet(-KEEPER) == 0;
    }

    final void awaitRelease(CompletableFuture<Void> release) {
        if (!release.isDone()) {
            await(release, Math.max(0, provenNanos()));
        }
    }

    /** Waits for a release as {@link #close} promises. */
    static void await(CompletableFuture<Void> release, long nanos) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        try {
            release.get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            return; // the lease has expired, or the release continues in the background
        }
    }
}
