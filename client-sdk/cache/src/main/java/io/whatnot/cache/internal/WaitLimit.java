package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Limits how many callers wait for slow evictions. Each holds a thread, and mostly a connection to the database. So without a limit,
 * an outage of the cluster would stop requests that need neither.
 */
public final class WaitLimit {
    private static final int WAITING_MAX_DEFAULT = 4;

    /** Everybody may wait so long, which outlasts an election and the default time-out of a dead reader together. */
    private static final Duration SLOW = Duration.ofSeconds(6);

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String setting;
    private final Duration slowAfter;

    /**
     * Where a caller goes on when its step has become slow. The JDK's timer has one thread, which the caller must not block. All threads
     * of the common pool may wait for a row that the caller holds. Idle threads end, so nobody has to close it.
     */
    private final Executor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), WaitLimit::newThread);

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);
    private volatile int waitingMax = WAITING_MAX_DEFAULT;

    /** A cache whose callers wait. */
    public interface Subject {
        String name();

        /** How many of its running steps the limit has found slow. */
        AtomicInteger slowSteps();
    }

    /** @param setting the name by which users set the limit */
    public WaitLimit(String setting) {
        this(setting, SLOW);
    }

    WaitLimit(String setting, Duration slowAfter) {
        this.setting = setting;
        this.slowAfter = slowAfter;
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "whatnot-slow-eviction");
        thread.setDaemon(true);
        return thread;
    }

    public void waitingMax(int callers) {
        waitingMax = callers;
    }

    /** Like {@link #limit}, but also fails if the evictions that follow this step could not wait. */
    public CompletableFuture<Void> admit(Subject cache, CompletableFuture<Void> step) {
        boolean isCrowded = cache.slowSteps().get() > 0 && waiting.get() >= waitingMax;
        return isCrowded && !step.isCompletedExceptionally() ? refused(cache) : limit(List.of(cache), step);
    }

    /** Ends as the step does, or fails if it is slow and too many wait. The step goes on. */
    public CompletableFuture<Void> limit(List<Subject> caches, CompletableFuture<Void> step) {
        if (step.isDone()) {
            return step;
        }
        CompletableFuture<Boolean> isSlow = step.handle((nothing, failure) -> false)
                .completeOnTimeout(true, slowAfter.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(slow -> slow && count(caches, step));
        Subject cache = caches.get(0);
        if (caches.stream().anyMatch(each -> each.slowSteps().get() > 0)) {
            return asOneOfFew(cache, step);
        }
        // One stage, or the timer's thread could find an inner one complete, and go on with the caller.
        Executor ifSlow = task -> (isSlow.join() ? threads : (Executor) Runnable::run).execute(task);
        return isSlow.thenComposeAsync(slow -> slow ? asOneOfFew(cache, step) : step, ifSlow);
    }

    private static boolean count(List<Subject> caches, CompletableFuture<Void> step) {
        caches.forEach(cache -> cache.slowSteps().incrementAndGet());
        step.whenComplete(
                (nothing, failure) -> caches.forEach(cache -> cache.slowSteps().decrementAndGet()));
        return true;
    }

    private CompletableFuture<Void> asOneOfFew(Subject cache, CompletableFuture<Void> step) {
        int max = waitingMax;
        return waiting.getAndUpdate(now -> now < max ? now + 1 : now) < max
                ? step.whenComplete((nothing, failure) -> waiting.decrementAndGet())
                : refused(cache);
    }

    private CompletableFuture<Void> refused(Subject cache) {
        String why = "evictions take longer than " + slowAfter.toSeconds()
                + " s, because the cluster does not answer or a process"
                + " that has read the cache has stopped, and " + waitingMax + " callers wait already, which"
                + " is the limit (" + setting + ")";
        long now = System.nanoTime();
        long warned = warnedNanos.get();
        if (now - warned >= WARNING_NANOS && warnedNanos.compareAndSet(warned, now)) {
            LoggerFactory.getLogger(CoherentCache.class)
                    .warn("changes of the cache \"{}\" fail for now: {}", cache.name(), why);
        }
        return CompletableFuture.failedFuture(new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.UNKNOWN, why));
    }
}
