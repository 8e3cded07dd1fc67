package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.callback.ClientFuture;
import io.whatnot.core.model.ReadableDuration;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** What a lease and a use of a cached lease have in common: all that follows from the time that is left. */
abstract class HeldLease implements LeaseContext {
    final ClientContext context;

    HeldLease(ClientContext context) {
        this.context = context;
    }

    /** Returns for how long it is certainly held. After it has returned 0, it always does. */
    abstract long leftNanos();

    /** Why it was lost; UNPROVEN if it was not. */
    abstract LossReason reason();

    /** Ends it, unless it has ended. The future completes when it no longer blocks others, as far as the client can tell. */
    abstract CompletableFuture<Void> release();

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

    @Override
    public CompletableFuture<Void> releaseAsync() {
        return ClientFuture.of(release(), context.callbacks());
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
