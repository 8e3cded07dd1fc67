package io.whatnot.client.internal.watch;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fails the start of a watch after the request time-out. It waits longer while the own instance starts, or the state is arriving. */
final class StartDeadline {
    /** How often it asks for the end of the own instance's start, which can move. */
    private static final long START_CHECK_MILLIS = 1_000;

    private final ClientContext context;
    private final String description;
    private final List<String> endpoints;
    private final CompletableFuture<?> started;
    private final long begunNanos;
    private volatile boolean isLoading;
    private volatile String lastFailure = "";

    /** Completes {@code started} exceptionally if that takes too long. Requires the client's lock. */
    StartDeadline(WatchStream watches, String description, CompletableFuture<?> started) {
        this.context = watches.context;
        this.description = description;
        this.endpoints = watches.view.endpoints();
        this.started = started;
        this.begunNanos = context.nanoTime();
        checkAfter(context.requestMillis());
    }

    /** A node is sending the state. */
    void loading() {
        isLoading = true;
    }

    void failed(String reason) {
        lastFailure = reason;
    }

    private void checkAfter(long millis) {
        Scheduler.Timer timer = context.scheduler().schedule(millis, () -> check(millis));
        started.whenComplete((_, _) -> timer.cancel());
    }

    private void check(long millis) {
        long graceMillis = context.start().graceMillis();
        if (isLoading) {
            isLoading = false;
            checkAfter(context.requestMillis());
        } else if (graceMillis > 0) {
            checkAfter(Math.min(graceMillis, START_CHECK_MILLIS));
        } else {
            long waitedMillis =
                    Math.max(millis, TimeUnit.NANOSECONDS.toSeconds(context.nanoTime() - begunNanos) * 1_000);
            started.completeExceptionally(new WhatnotException(
                    ErrorCode.UNAVAILABLE,
                    Outcome.NOT_APPLIED,
                    "no node has started " + description + " within " + ReadableDuration.ofMillis(waitedMillis) + "; "
                            + whyNot()));
        }
    }

    private String whyNot() {
        String waitsFor = context.start().waitsFor();
        return waitsFor.isEmpty()
                ? "the client has tried " + String.join(", ", endpoints)
                        + (lastFailure.isEmpty() ? "" : ". Last error: " + lastFailure)
                : "this instance has no cluster: " + waitsFor;
    }
}
