package io.whatnot.spring.leases;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.spring.RunOnce;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * The firings of one job in this instance, until each has run here or elsewhere.
 *
 * <p>{@link Namespace#runOnce} waits while another instance runs the job, and would block the scheduler, which often has one thread.
 * So a firing first waits without a thread for a shared lease, which shows that the cluster answers and that nobody runs the job.
 * Then a task of the scheduler tries to run it, and starts over if another instance was quicker. No lease is held while that task waits
 * for its thread, because an idle instance could not take over then.
 */
final class Job {
    private static final Logger LOG = LoggerFactory.getLogger(RunOnce.class);
    /** Outlasts the other instances' shared leases. Without a wait, they could keep each other out for ever. */
    private static final Duration TRY = Duration.ofMillis(50);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** @param scheduler the qualifier of the scheduler; empty for the default one */
    record Firing(Instant due, Runnable method, String scheduler) {}

    private final String path;
    private final Supplier<Namespace> namespace;
    private final Supplier<@Nullable TaskScheduler> scheduler;

    // All guarded by this object.
    /** The firing that is being worked on, and the newest one. */
    private final Deque<Firing> firings = new ArrayDeque<>();

    private CompletableFuture<?> waiting = new CompletableFuture<>();
    private boolean hasWarned;
    private boolean isStopped;

    Job(String path, Supplier<Namespace> namespace, Supplier<@Nullable TaskScheduler> scheduler) {
        this.path = path;
        this.namespace = namespace;
        this.scheduler = scheduler;
    }

    void fire(Firing firing) {
        synchronized (this) {
            if (firings.size() == 2) {
                LOG.debug("the job at {} skips {}, because an earlier run has not ended", path, firings.getLast().due);
                firings.removeLast();
            }
            firings.add(firing);
            if (firings.size() == 2) {
                return;
            }
        }
        awaitTurn(firing);
    }

    private void awaitTurn(Firing firing) {
        CompletableFuture<LeaseContext> turn;
        synchronized (this) {
            if (isStopped) {
                return;
            }
            turn = namespace
                    .get()
                    .lease(path)
                    .shared()
                    .label("waits for the job of " + firing.due)
                    .acquireAsync();
            waiting = turn;
        }
        turn.thenCompose(LeaseContext::releaseAsync).whenComplete((released, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            schedule(firing, Duration.ZERO, cause == null ? () -> attempt(firing) : () -> failed(firing, cause));
        });
    }

    @SuppressWarnings("try") // the call is used through its thread
    private void attempt(Firing firing) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        try {
            namespace
                    .get()
                    .lease(path)
                    .label("job of " + firing.due)
                    .waitTimeout(TRY)
                    .call(outer -> namespace.get().runOnce(path, firing.due, lease -> {
                        hasBegun.set(true);
                        try (LeasedCall call = LeasedCall.begin(lease, firing.due)) {
                            firing.method.run();
                        }
                    }));
        } catch (Exception | Error e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            if (hasBegun.get()) {
                giveUp(e);
            } else {
                failed(firing, e);
            }
            return;
        }
        next();
    }

    /** The method has not run. */
    private void failed(Firing firing, Throwable why) {
        if (why instanceof LockTimeoutException) {
            awaitTurn(firing);
        } else if (why instanceof WhatnotException e && mayPass(e)) {
            warnOnce(firing, e);
            schedule(firing, PAUSE, () -> awaitTurn(firing));
        } else {
            giveUp(why);
        }
    }

    private static boolean mayPass(WhatnotException failure) {
        return switch (failure.code()) {
            case UNAVAILABLE -> !(failure instanceof ClientClosedException);
            case TIMEOUT, RECOVERING, RATE_LIMITED, RESOURCE_EXHAUSTED, SESSION_EXPIRED, LEASE_LOST -> true;
            default -> false;
        };
    }

    private synchronized void warnOnce(Firing firing, WhatnotException why) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "the job at {} is due since {}, and waits for the cluster: {}", path, firing.due, why.getMessage());
        }
    }

    /** Leaves the firing to the other instances, and throws the failure to the scheduler's error handler. */
    private void giveUp(Throwable why) {
        next();
        ReflectionUtils.rethrowRuntimeException(why);
    }

    private void next() {
        Firing next;
        synchronized (this) {
            hasWarned = false;
            firings.remove();
            next = firings.peek();
        }
        if (next != null) {
            awaitTurn(next);
        }
    }

    private void schedule(Firing firing, Duration delay, Runnable step) {
        if (isStopped()) {
            return;
        }
        Runnable unlessStopped = () -> {
            if (!isStopped()) {
                step.run();
            }
        };
        try {
            Objects.requireNonNull(scheduler.get())
                    .schedule(
                            new OwnedTask(unlessStopped, firing.scheduler),
                            Instant.now().plus(delay));
        } catch (RejectedExecutionException e) {
            LOG.warn(
                    "this instance leaves the job at {} for {} to the others, because its scheduler refuses it",
                    path,
                    firing.due,
                    e);
            next();
        }
    }

    /** Withdraws what waits. A method that runs goes on, as the scheduler decides. */
    void stop() {
        CompletableFuture<?> withdrawn;
        synchronized (this) {
            isStopped = true;
            withdrawn = waiting;
        }
        withdrawn.cancel(false);
    }

    private synchronized boolean isStopped() {
        return isStopped;
    }
}
