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
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * The firings of one job in this instance, until each has run here or elsewhere.
 *
 * <p>{@link Namespace#runOnce} waits while another instance runs the job, and would block the scheduler, which often has one thread.
 * So a firing first waits without a thread for a shared lease, which shows that the cluster answers and that nobody runs the job.
 * Then a task of the scheduler tries to run it, and starts over if another instance was quicker. No lease is held while that task waits
 * for its thread, because an idle instance could not take over then.
 *
 * <p>An instance that starts later has no such firing, so it looks for an unfinished run in the {@link JobProgress}. A job with a fixed
 * delay has no common times, and takes the end of its last run from there.
 */
final class Job {
    private static final Logger LOG = LoggerFactory.getLogger(RunOnce.class);
    /** Outlasts the other instances' shared leases. Without a wait, they could keep each other out for ever. */
    private static final Duration TRY = Duration.ofMillis(50);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** @param scheduler the qualifier of the scheduler; empty for the default one */
    record Firing(Instant due, Runnable method, String scheduler) {}

    /** A task for the scheduler with this qualifier. */
    private record Step(Runnable task, String getQualifier) implements SchedulingAwareRunnable {
        @Override
        public void run() {
            task.run();
        }
    }

    private final String path;
    private final Supplier<Namespace> namespace;
    private final JobProgress progress;

    /** Null if its firings have the same times in all instances. */
    private final @Nullable Duration fixedDelay;

    private final Supplier<@Nullable TaskScheduler> scheduler;

    // All guarded by this object.
    /** The firing that is being worked on, and the newest one. */
    private final Deque<Firing> firings = new ArrayDeque<>();

    private CompletableFuture<?> waiting = new CompletableFuture<>();
    private boolean hasWarned;
    private boolean isStopped;

    /** The end of a run for whose delay it has waited already. Its instance's clock may be ahead. */
    private volatile @Nullable Instant awaitedEnd;

    Job(JobProgress progress, @Nullable Duration fixedDelay, Supplier<@Nullable TaskScheduler> scheduler) {
        this.path = progress.path();
        this.namespace = progress.namespace();
        this.progress = progress;
        this.fixedDelay = fixedDelay;
        this.scheduler = scheduler;
    }

    Job withDelay(Duration delay) {
        return new Job(progress, delay, scheduler);
    }

    /**
     * Fires for a run that another instance has started and not finished, unless a newer firing comes first.
     *
     * @param like has the method and the scheduler
     */
    void resume(Firing like, Duration delay) {
        if (fixedDelay != null) {
            return;
        }
        submit(
                like,
                delay,
                () -> progress.unfinished().whenComplete((due, failure) -> {
                    if (causeOf(failure) instanceof WhatnotException e && mayPass(e)) {
                        resume(like, PAUSE);
                    } else if (failure != null) {
                        LOG.debug("can't tell whether the job at {} has an unfinished run", path, failure);
                    } else if (due.isPresent()) {
                        fireIfIdle(new Firing(due.get(), like.method, like.scheduler));
                    }
                }));
    }

    private void fireIfIdle(Firing firing) {
        synchronized (this) {
            if (!firings.isEmpty()) {
                return;
            }
            firings.add(firing);
        }
        LOG.info(
                "the job at {} has not finished its run for {}; this instance runs it unless another does",
                path,
                firing.due);
        awaitTurn(firing);
    }

    private static @Nullable Throwable causeOf(@Nullable Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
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
            Throwable cause = causeOf(failure);
            schedule(firing, Duration.ZERO, cause == null ? () -> attempt(firing) : () -> failed(firing, cause));
        });
    }

    private void attempt(Firing firing) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        Duration tooEarly;
        try {
            tooEarly = namespace
                    .get()
                    .lease(path)
                    .label("job of " + firing.due)
                    .waitTimeout(TRY)
                    .call(lease -> fixedDelay == null
                            ? runOnce(firing, lease, hasBegun)
                            : runAfter(fixedDelay, firing, lease, hasBegun));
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
        if (tooEarly.isPositive()) {
            schedule(firing, tooEarly, () -> awaitTurn(firing));
        } else {
            next();
        }
    }

    private Duration runOnce(Firing firing, LeaseContext held, AtomicBoolean hasBegun) throws Exception {
        try {
            namespace.get().runOnce(path, firing.due, lease -> {
                progress.start(firing.due);
                run(firing.method, firing.due, lease, hasBegun);
            });
        } catch (RuntimeException | Error e) {
            if (hasBegun.get() && !wasCutShort(held)) {
                noteDespite(e, progress::finish);
            }
            throw e;
        }
        if (hasBegun.get()) {
            progress.finish();
        }
        return Duration.ZERO;
    }

    /** Runs the method if the delay is over. Otherwise returns the rest of it. */
    private Duration runAfter(Duration delay, Firing firing, LeaseContext lease, AtomicBoolean hasBegun)
            throws InterruptedException {
        Instant ended = progress.ended().orElse(null);
        Instant due = ended == null ? firing.due : ended.plus(delay);
        Duration left = Duration.between(Instant.now(), due);
        if (ended != null && left.isPositive() && !ended.equals(awaitedEnd)) {
            awaitedEnd = ended;
            return (left.compareTo(delay) < 0 ? left : delay).plusMillis(1); // a scheduler may round down
        }
        try {
            run(firing.method, due.isAfter(firing.due) ? due : firing.due, lease, hasBegun);
        } catch (RuntimeException | Error e) {
            if (!wasCutShort(lease)) {
                noteDespite(e, () -> progress.end(Instant.now()));
            }
            throw e;
        }
        progress.end(Instant.now());
        return Duration.ZERO;
    }

    @SuppressWarnings("try") // the call is used through its thread
    private static void run(Runnable method, Instant due, LeaseContext lease, AtomicBoolean hasBegun)
            throws InterruptedException {
        hasBegun.set(true);
        try (LeasedCall call = LeasedCall.begin(lease, due)) {
            method.run();
        }
        if (Thread.interrupted()) {
            throw new InterruptedException("the job was interrupted, and may have returned early");
        }
    }

    /** Whether a shutdown or the loss of the lease may be why the method has failed. */
    private boolean wasCutShort(LeaseContext lease) {
        return isStopped() || !lease.isHeld() || Thread.currentThread().isInterrupted();
    }

    private interface Note {
        void write() throws InterruptedException;
    }

    private static void noteDespite(Throwable failure, Note note) throws InterruptedException {
        try {
            note.write();
        } catch (WhatnotException e) {
            failure.addSuppressed(e);
        }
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
        if (!submit(firing, delay, step)) {
            LOG.warn(
                    "this instance leaves the job at {} for {} to the others, because its scheduler refuses it",
                    path,
                    firing.due);
            next();
        }
    }

    /** Returns false if the scheduler refuses it. */
    private boolean submit(Firing firing, Duration delay, Runnable step) {
        Runnable unlessStopped = () -> {
            if (!isStopped()) {
                step.run();
            }
        };
        try {
            if (!isStopped()) {
                Objects.requireNonNull(scheduler.get())
                        .schedule(
                                new Step(unlessStopped, firing.scheduler),
                                Instant.now().plus(delay));
            }
            return true;
        } catch (RejectedExecutionException e) {
            return false;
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
