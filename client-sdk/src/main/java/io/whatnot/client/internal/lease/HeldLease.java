package io.whatnot.client.internal.lease;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Errors;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the application holds: an ordinary lease, or a use of a cached one. This class has all that follows from the time that is left. */
public abstract class HeldLease implements LeaseContext {
    /** The result of a release for which nothing has to wait. */
    public static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** Follows what the application does with a lease. A database transaction can delay the release in this way. */
    public interface Usage {
        /** Surrounds {@link LeaseContext#call}. */
        default <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
            return body.call();
        }

        /**
         * The application closes the lease. Returns the result of {@code release}, or {@link #DONE} if the lease is still needed.
         *
         * @param isAwaited whether the caller blocks
         */
        default CompletableFuture<Void> close(Supplier<CompletableFuture<Void>> release, boolean isAwaited) {
            return release.get();
        }
    }

    private static final Usage UNTRACKED = new Usage() {};

    public final ClientContext context;

    /** Set before the application gets the lease. */
    private Usage usage = UNTRACKED;

    private volatile Commits commits = Commits.NONE;

    /** What the transactions under a lease have done, in ascending order. */
    public enum Commits {
        NONE,
        POSSIBLE,
        CERTAIN
    }

    protected HeldLease(ClientContext context) {
        this.context = context;
    }

    /** Returns for how long it is certainly held. After it has returned 0, it always does. */
    public abstract long leftNanos();

    /** Why it was lost; UNPROVEN if it was not. */
    public abstract LossReason reason();

    /** Ends it, unless it has ended. The future completes when it no longer blocks others, as far as the client can tell. */
    public abstract CompletableFuture<Void> release();

    /** Whether the client has released or lost it, so that {@link #close} does nothing. */
    boolean hasEnded() {
        return false;
    }

    /** Whether {@link #close} need not wait for the release, because the cluster behaves as if it had the release already. */
    boolean isReleasedAsync() {
        return false;
    }

    /** Returns for how long the cluster certainly has the lease unless it is released; negative if that time has passed. */
    public abstract long provenNanos();

    /** Starts its ttl again. The future completes in an effect. */
    public abstract CompletableFuture<Void> sendRenew();

    public abstract String namespace();

    public final void usedAs(Usage tracker) {
        usage = tracker;
    }

    public final Usage usage() {
        return usage;
    }

    public final boolean conflictsWith(LeaseCommand.Acquire other) {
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

    public final LeaseLostException lostException(String message) {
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
    public final void noteCommits(Commits more) {
        if (more.compareTo(commits) > 0) {
            commits = more;
        }
    }

    public final LeaseLostException noLongerHeld() {
        return lostException("the lease on " + targets() + " is no longer held");
    }

    @Override
    public <T extends @Nullable Object> T call(Callable<T> body) throws Exception {
        return usage.call(() -> {
            if (!isHeld()) {
                throw noLongerHeld();
            }
            return context.bodies()
                    .call(
                            this,
                            body,
                            why -> lostException(
                                    why,
                                    "the lease on " + targets() + " was lost during the work: " + Errors.explain(why)));
        });
    }

    // ---- ending

    @Override
    public final CompletableFuture<Void> releaseAsync() {
        return ClientFuture.of(usage.close(this::release, false), context.callbacks());
    }

    @Override
    public final void close() {
        boolean hadEnded = hasEnded();
        CompletableFuture<Void> release = usage.close(this::releaseForClose, true);
        if (!hadEnded) {
            await(release);
        }
    }

    /** Like {@link #close}, without blocking. The future completes in an effect, or is complete already. */
    public final CompletableFuture<Void> closeAsync() {
        return usage.close(this::releaseForClose, false);
    }

    /** Releases it, and returns what the application must wait for. */
    public final CompletableFuture<Void> releaseForClose() {
        CompletableFuture<Void> confirmed = release();
        return isReleasedAsync() ? DONE : confirmed;
    }

    /** Waits for a release as {@link #close} promises. */
    public final void await(CompletableFuture<Void> release) {
        if (release.isDone() || Thread.currentThread().isInterrupted()) {
            return;
        }
        try {
            release.get(Math.max(0, provenNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            return; // the lease has expired, or the release continues in the background
        }
    }
}
