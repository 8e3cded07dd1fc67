package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One attempt to lock the keys of a cache, and to note them. */
final class Write {
    /** How often a write begins, if it loses its lease or its session each time before it is ready. */
    private static final int ATTEMPTS_MAX = 3;

    private final Place place;
    private final Written written;
    private final String owner;
    private final Duration wait;
    private final Supplier<CompletableFuture<?>> alongside;
    private final CompletableFuture<LeaseContext> ready = new CompletableFuture<>();

    private Write(Place place, Written written, String owner, Duration wait, Supplier<CompletableFuture<?>> alongside) {
        this.place = place;
        this.written = written;
        this.owner = owner;
        this.wait = wait;
        this.alongside = alongside;
    }

    /**
     * Completes when no process serves the keys, and none will serve a value that it has loaded so far. If it fails or is cancelled,
     * the write holds nothing.
     *
     * @param alongside what else must succeed under the lease
     */
    static CompletableFuture<LeaseContext> begin(
            Place place, Written written, String owner, Duration wait, Supplier<CompletableFuture<?>> alongside) {
        Write write = new Write(place, written, owner, wait, alongside);
        write.attemptOrFail(1);
        return write.ready;
    }

    /** A write that ends as soon as it is ready. */
    static CompletableFuture<Void> invalidate(Place place, Written written, String owner, Duration wait) {
        return begin(place, written, owner, wait, () -> CompletableFuture.completedFuture(null))
                .thenAccept(LeaseContext::releaseAsync);
    }

    private void attemptOrFail(int number) {
        try {
            attempt(number);
        } catch (RuntimeException e) {
            ready.completeExceptionally(e);
        }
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
                        .thenCompose(held -> CompletableFuture.allOf(noting.apply(held), alongside.get())
                                .thenRun(() -> requireHeld(held)))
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
        if (hasCode(failure, ErrorCode.LEASE_LOST, ErrorCode.SESSION_EXPIRED)
                && number < ATTEMPTS_MAX
                && !ready.isDone()) {
            attemptOrFail(number + 1);
        } else {
            ready.completeExceptionally(causeOf(failure));
        }
    }

    static boolean hasCode(Throwable failure, ErrorCode... codes) {
        return causeOf(failure) instanceof WhatnotException refusal
                && List.of(codes).contains(refusal.code());
    }

    static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
