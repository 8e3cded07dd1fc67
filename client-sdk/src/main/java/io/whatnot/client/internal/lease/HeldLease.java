package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Target;
import java.time.Duration;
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

    // All three are set before the application gets the lease.
    private @Nullable ClientLeaseRequest request;
    /** The owner of the blocking call that has taken it. */
    private @Nullable String taker;
    /** The thread that has got it from {@code acquire}, until that thread closes it. */
    private @Nullable Thread receiver;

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

    /** @param owner null for an asynchronous call */
    final void takenBy(ClientLeaseRequest asked, @Nullable String owner, boolean isHandedOut) {
        request = asked;
        taker = owner;
        receiver = isHandedOut ? Thread.currentThread() : null;
    }

    /** Whether another thread may be working under it, although this one has acquired it. Requires the client lock. */
    final boolean mayBeHandedOn() {
        return Thread.currentThread().equals(receiver) && !context.bodies().runsInThisThread(this);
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
        return new LeaseLostException(reason(), message);
    }

    final LeaseLostException noLongerHeld() {
        return lostException("the lease on " + targets() + " is no longer held");
    }

    @Override
    public <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        if (!isHeld()) {
            throw noLongerHeld();
        }
        return context.bodies().call(this, body);
    }

    // ---- ending

    @Override
    public final CompletableFuture<Void> releaseAsync() {
        return letGo() ? ClientFuture.of(release(), context.callbacks()) : CompletableFuture.completedFuture(null);
    }

    @Override
    public final void close() {
        ClientLeaseRequest asked = request;
        DatabaseTransaction transaction =
                asked != null && isOpen() ? asked.source().transaction() : null;
        if (asked != null && transaction != null) {
            transaction.closes(this, taker == null ? null : asked.sameAs(taker));
        }
        if (letGo()) {
            releaseAndWait();
        }
    }

    /** Returns whether no transaction keeps it. */
    private boolean letGo() {
        if (Thread.currentThread().equals(receiver)) {
            receiver = null;
        }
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
