package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One write of a cache's keys. Wait until it is {@link #ready}, change the data, and {@link #finish} it. If the data has been changed
 * already, {@link #invalidate} does it all.
 */
public final class Write {
    /** How often a write begins, if it loses its lease or its session each time before it is ready. */
    private static final int ATTEMPTS_MAX = 3;

    private final Place place;
    private final Written written;
    private final String owner;
    private final Duration wait;
    private final CompletableFuture<LeaseContext> ready = new CompletableFuture<>();

    Write(Place place, Written written, String owner, Duration wait) {
        this.place = place;
        this.written = written;
        this.owner = owner;
        this.wait = wait;
        attempt(1);
    }

    /**
     * Completes when no process serves the keys, and none will serve a value that it has loaded so far. If it fails, the write holds
     * nothing. To give up, cancel it; if it has completed already, release the lease.
     */
    public CompletableFuture<LeaseContext> ready() {
        return ready;
    }

    /**
     * Ends a write that is ready, also if the change has failed. If the lease was lost, readers may have loaded the old data again,
     * so this invalidates the keys once more. Fails if it can't.
     */
    public CompletableFuture<Void> finish() {
        LeaseContext lease = ready.join();
        boolean wasHeld = lease.isHeld();
        lease.releaseAsync(); // only readers have to wait for that
        return wasHeld ? CompletableFuture.completedFuture(null) : new Write(place, written, owner, wait).invalidate();
    }

    /** Ends the write as soon as it is ready. */
    public CompletableFuture<Void> invalidate() {
        return ready.thenAccept(LeaseContext::releaseAsync);
    }

    private void attempt(int number) {
        Function<LeaseContext, CompletableFuture<?>> noting = written.prepare(place);
        CompletableFuture<LeaseContext> granted = place.namespace()
                .leaseAll(written.targets(place))
                .owner(owner)
                .label("writer of a cache")
                .waitTimeout(wait)
                .acquireAsync();
        ready.whenComplete((lease, failure) -> granted.cancel(false));
        granted.whenComplete((lease, refusal) -> {
            if (refusal != null) {
                failed(number, refusal);
            } else {
                CompletableFuture.completedFuture(lease)
                        .thenCompose(held -> noting.apply(held).thenRun(() -> requireHeld(held)))
                        .whenComplete((noted, failure) -> noted(number, lease, failure));
            }
        });
    }

    /** A reader that got the lease before the note arrived has not seen the note. */
    private void requireHeld(LeaseContext lease) {
        if (!lease.isHeld()) {
            throw new LeaseLostException(
                    LossReason.UNPROVEN, "a write of " + place + " lost its lease before it could begin; repeat it");
        }
    }

    private void noted(int number, LeaseContext lease, @Nullable Throwable failure) {
        if (failure != null) {
            lease.releaseAsync();
            failed(number, failure);
        } else if (!ready.complete(lease)) {
            lease.releaseAsync();
        }
    }

    private void failed(int number, Throwable failure) {
        Throwable why = causeOf(failure);
        boolean isLoss = why instanceof WhatnotException refusal
                && (refusal.code() == ErrorCode.LEASE_LOST || refusal.code() == ErrorCode.SESSION_EXPIRED);
        if (isLoss && number < ATTEMPTS_MAX && !ready.isDone()) {
            try {
                attempt(number + 1);
            } catch (RuntimeException e) {
                ready.completeExceptionally(e);
            }
        } else {
            ready.completeExceptionally(why);
        }
    }

    static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
