package io.whatnot.cli.bench;

import io.whatnot.client.WhatnotException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Workers that each begin their next operation when the last one has ended. They start with the constructor. */
public final class ClosedLoop {
    private static final long PAUSE_AFTER_FAILURE_MILLIS = 10;
    private static final long STOP_SECONDS_MAX = 30;

    private final Workload workload;
    private final Recorder latency = new Recorder(3);
    private final AtomicLongArray done;
    private final LongAdder failures = new LongAdder();
    private final AtomicReference<@Nullable String> firstFailure = new AtomicReference<>();
    private final CountDownLatch working;
    private volatile boolean stopped;

    public ClosedLoop(Workload workload, int workers) {
        this.workload = workload;
        this.done = new AtomicLongArray(workers);
        this.working = new CountDownLatch(workers);
        for (int worker = 0; worker < workers; worker++) {
            next(worker);
        }
    }

    /** The latencies, in nanoseconds, of the operations that ended since the last call. */
    public Histogram takeLatency() {
        return latency.getIntervalHistogram();
    }

    /** How many operations each worker has done so far. */
    public long[] done() {
        long[] counts = new long[done.length()];
        for (int worker = 0; worker < counts.length; worker++) {
            counts[worker] = done.get(worker);
        }
        return counts;
    }

    /** How many operations have failed so far. */
    public long failures() {
        return failures.sum();
    }

    /** Why the first operation of all failed; null if none did. */
    @Nullable
    public String firstFailure() {
        return firstFailure.get();
    }

    /** Lets the operations under way end, and begins none. */
    public void stop() throws InterruptedException {
        stopped = true;
        if (!working.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new IllegalStateException(working.getCount() + " operations of the benchmark " + workload.name()
                    + " did not end within " + STOP_SECONDS_MAX + " s; check the cluster with: whatnot status");
        }
    }

    private void next(int worker) {
        if (stopped) {
            working.countDown();
            return;
        }
        workload.operate(worker).whenComplete((nanos, failure) -> {
            if (failure == null) {
                latency.recordValue(nanos);
                done.incrementAndGet(worker);
                next(worker);
            } else {
                firstFailure.compareAndSet(null, reason(failure));
                failures.increment();
                CompletableFuture.delayedExecutor(PAUSE_AFTER_FAILURE_MILLIS, TimeUnit.MILLISECONDS)
                        .execute(() -> next(worker));
            }
        });
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof WhatnotException ? String.valueOf(cause.getMessage()) : cause.toString();
    }
}
