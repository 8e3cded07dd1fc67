package io.whatnot.spring;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/**
 * Limits how many callers wait for slow evictions. Each holds a thread, and mostly a connection to the database. So without a limit,
 * an outage of the cluster or a dead reader would stop requests that need neither.
 */
final class Patience {
    private static final int WAITING_MAX_DEFAULT = 4;
    static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", Patience.class.getClassLoader());

    /** Everybody may wait so long, which outlasts an election. */
    private static final long SLOW_SECONDS = 3;

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);
    private volatile int waitingMax = WAITING_MAX_DEFAULT;

    void waitingMax(int callers) {
        waitingMax = callers;
    }

    /** Like {@link #limit}, but also fails if the evictions that follow this step could not wait. */
    CompletableFuture<Void> admit(NamedCache cache, CompletableFuture<Void> step) {
        boolean isCrowded = cache.slowSteps().get() > 0 && waiting.get() >= waitingMax;
        return isCrowded && !step.isCompletedExceptionally() ? refused(cache) : limit(cache, step);
    }

    /** Ends as the step does, or fails if it is slow and too many wait. The step goes on. */
    CompletableFuture<Void> limit(NamedCache cache, CompletableFuture<Void> step) {
        if (step.isDone()) {
            return step;
        }
        CompletableFuture<Boolean> isSlow = step.handle((nothing, failure) -> false)
                .completeOnTimeout(true, SLOW_SECONDS, TimeUnit.SECONDS)
                .thenApply(slow -> slow && count(cache.slowSteps(), step));
        if (cache.slowSteps().get() > 0) {
            return asOneOfFew(cache, step);
        }
        // The JDK's timer has one thread, on which the caller must not go on.
        return isSlow.thenCompose(slow -> slow ? isSlow.thenComposeAsync(same -> asOneOfFew(cache, step)) : step);
    }

    private static boolean count(AtomicInteger running, CompletableFuture<Void> step) {
        running.incrementAndGet();
        step.whenComplete((nothing, failure) -> running.decrementAndGet());
        return true;
    }

    private CompletableFuture<Void> asOneOfFew(NamedCache cache, CompletableFuture<Void> step) {
        int max = waitingMax;
        return waiting.getAndUpdate(now -> now < max ? now + 1 : now) < max
                ? step.whenComplete((nothing, failure) -> waiting.decrementAndGet())
                : refused(cache);
    }

    private CompletableFuture<Void> refused(NamedCache cache) {
        String why =
                "evictions take longer than " + SLOW_SECONDS + " s, because the cluster does not answer or a process"
                        + " that has read the cache has stopped, and " + waitingMax + " callers wait already, which"
                        + " is the limit (whatnot.cache.waiting-max)";
        long now = System.nanoTime();
        long warned = warnedNanos.get();
        if (now - warned >= WARNING_NANOS && warnedNanos.compareAndSet(warned, now)) {
            LoggerFactory.getLogger(CoherentCacheManager.class)
                    .warn("changes of the cache \"{}\" fail for now: {}", cache.name(), why);
        }
        return CompletableFuture.failedFuture(new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.UNKNOWN, why));
    }

    /** Waits, also after an interrupt, and runs the result. A thread that must not block runs only a result that is there. */
    static void await(CompletableFuture<Runnable> outcome) {
        if (outcome.isDone() || !HAS_REACTOR || !Schedulers.isInNonBlockingThread()) {
            outcome.join().run();
        } else if (!HAS_WARNED.getAndSet(true)) {
            LoggerFactory.getLogger(CoherentCacheManager.class)
                    .warn(
                            "the thread {} must not block, so it does not wait for its evictions, and other processes may"
                                    + " serve an old value for a moment after the call. To wait, put @CacheEvict on a"
                                    + " method that returns a Mono",
                            Thread.currentThread().getName());
        }
    }
}
