package io.whatnot.spring;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.Outcome;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.SubPath;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.spring.LeaseLockProvider.Expiry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a ShedLock job, from its lock to its unlock.
 *
 * <p>The lock is a {@link JobMark}, because an element outlives sessions. It is no lease with a ttl, because the longest
 * such ttl sets the length of all later recoveries.
 *
 * <p>A cluster that loses its memory forgets elements, but gets leases back. So a run also holds a shared lease without a
 * ttl, whose label names the epoch. No run starts while a lease of another epoch is held. A watch tells the run to write
 * a forgotten mark again, and to release the lease when the mark expires.
 */
final class JobRun {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseLockProvider.class);

    private final String name;
    private final Expiry expiry;
    private final LeaseContext lease;
    private final JobMark mark;
    private final Interrupter interrupter = new Interrupter();
    /** Completes when the mark needs no more care: the job has ended, or the run has lost the mark. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    /** Held during each change of the mark, so that a renewal can't overtake the unlock. */
    private final ReentrantLock changing = new ReentrantLock();

    private volatile Times times;

    private JobRun(Namespace namespace, Expiry expiry, LockConfiguration job, LeaseContext lease) {
        this.name = job.getName();
        this.expiry = expiry;
        this.lease = lease;
        this.mark = new JobMark(namespace, expiry, name, lease);
        this.times = Times.of(job);
    }

    /**
     * Starts a run if the job is free.
     *
     * @param mayWatch cleared when the cluster denies a watch, so that later runs do not fill the log
     */
    static Optional<JobRun> start(Namespace namespace, Expiry expiry, LockConfiguration job, AtomicBoolean mayWatch)
            throws InterruptedException {
        String running =
                "/shedlock/" + SubPath.escape(job.getName()) + "/running"; // below the mark, which is then not pruned
        String label = label(namespace.locks(running, Scope.ELEMENT).revision());
        Optional<LeaseContext> lease = namespace
                .lease(running)
                .shared()
                .owner("shedlock " + UUID.randomUUID())
                .label(label)
                .tryAcquire();
        if (lease.isEmpty()) {
            return Optional.empty();
        }
        JobRun run = new JobRun(namespace, expiry, job, lease.get());
        try {
            Optional<Revision> marked = run.createMark();
            if (marked.isEmpty()) {
                run.lease.close();
            } else if (isOnlyEpoch(label, namespace.locks(running, Scope.ELEMENT))) {
                run.guard(namespace, marked.get(), mayWatch);
                return Optional.of(run);
            } else {
                run.free(Instant.EPOCH);
            }
            return Optional.empty();
        } catch (InterruptedException | RuntimeException e) {
            run.withdraw();
            throw e;
        }
    }

    private static String label(Revision now) {
        return "ShedLock, epoch " + now.epoch();
    }

    private static boolean isOnlyEpoch(String label, Result.Locks runs) {
        return label(runs.revision()).equals(label)
                && runs.held().stream().allMatch(run -> run.label().equals(label));
    }

    private Optional<Revision> createMark() throws InterruptedException {
        try {
            return mark.create(times.atMostLeft(), times.atLeastLeft());
        } catch (WhatnotException e) {
            if (e.code() == ErrorCode.LOCKED && e.outcome() == Outcome.NOT_APPLIED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Removes a mark that may have been written for a job that does not start. */
    private void withdraw() {
        lease.releaseAsync();
        Retries.inBackground("free the lock of \"" + name + "\", whose job did not start", () -> {
            if (mark.mayStillBeCreated()) {
                return false;
            }
            mark.end(Duration.ZERO);
            return true;
        });
    }

    // ---- while the job runs

    private void guard(Namespace namespace, Revision marked, AtomicBoolean mayWatch) {
        if (expiry == Expiry.WITH_SESSION) {
            lease.lost().thenRun(interrupter::fire);
        }
        if (!mayWatch.get()) {
            return;
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var watch = namespace
                .watch(mark.path())
                .after(marked)
                .changes(Change.DELETED)
                .startInBackground(new WatchListener() {
                    @Override
                    public void events(Revision at, List<WatchEvent> events) {
                        if (events.stream().anyMatch(event -> event.cause() == Cause.EXPIRED)) {
                            giveUp();
                        }
                    }

                    @Override
                    public void resynced(Revision last, Revision now) {
                        Retries.inBackground(
                                "write the lock of \"" + name + "\" again", () -> change(JobRun.this::restore));
                    }

                    @Override
                    public void ended(WhatnotException why) {
                        ended.complete(null);
                        if (why.code() == ErrorCode.PERMISSION_DENIED) {
                            mayWatch.set(false);
                        } else if (why.code() == ErrorCode.NO_SUCH_NAMESPACE) {
                            giveUp();
                        }
                    }
                });
        CompletableFuture.anyOf(over, ended)
                .thenRun(watch::close); // health() reports an ended watch until it is closed
    }

    private void restore() {
        if (!over.isDone() && !(mayRun() && mark.restore(times.atMostLeft(), times.atLeastLeft()))) {
            giveUp();
        }
    }

    private boolean mayRun() {
        return !times.atMostLeft().isNegative() && (expiry == Expiry.LOCK_AT_MOST_FOR || lease.isHeld());
    }

    private void giveUp() {
        if (over.complete(null)) {
            LOG.warn("job \"{}\" is still running, but its lock has ended: another process may start it", name);
            lease.releaseAsync();
        }
    }

    /** Returns false if the lock has ended. That ends the run, because ShedLock allows no unlock afterwards. */
    boolean extend(LockConfiguration job) throws InterruptedException {
        Times longer = Times.of(job);
        AtomicBoolean extended = new AtomicBoolean();
        Retries.until(() -> change(() -> {
            if (!over.isDone() && mayRun() && renew(longer)) {
                times = longer;
                extended.set(true);
            }
        }));
        if (!extended.get()) {
            LOG.warn(
                    "the lock of job \"{}\" can't be extended, because it has ended: another process may start the job",
                    name);
            if (expiry == Expiry.WITH_SESSION) {
                interrupter.fireOrDisarm();
            }
            free(times.atLeastUntil());
        }
        return extended.get();
    }

    /** If the lease is lost, the cluster may be a new one, of which the watch has not told yet. */
    private boolean renew(Times longer) {
        return mark.renew(longer.atMostLeft(), longer.atLeastLeft())
                || (!lease.isHeld() && mayRun() && mark.restore(longer.atMostLeft(), longer.atLeastLeft()));
    }

    /** Runs a step that is done unless it throws, and so returns true for {@link Retries}. */
    private boolean change(Runnable step) {
        changing.lock();
        try {
            step.run();
            return true;
        } finally {
            changing.unlock();
        }
    }

    // ---- the end

    /**
     * Unlocks.
     *
     * @throws LockException if the job was interrupted because the lease was lost
     */
    void finish() {
        boolean wasInterrupted = interrupter.disarm();
        free(times.atLeastUntil());
        if (wasInterrupted) {
            throw new LockException("the lock of \"" + name + "\" was lost while the job ran, so the job was"
                    + " interrupted: another process may have started it");
        }
    }

    /** Frees the lock at that time. If the first attempt fails, the mark keeps other runs out until one succeeds. */
    private void free(Instant atLeastUntil) {
        over.complete(null);
        Runnable end = () -> mark.end(Duration.between(ClockProvider.now(), atLeastUntil));
        try {
            change(end);
        } catch (WhatnotException e) {
            Retries.inBackground("unlock \"" + name + "\", so its lock stays until lockAtMostFor", () -> change(end));
        }
        lease.close();
    }

    /** The ends of {@code lockAtMostFor}, by the monotonic clock, and of {@code lockAtLeastFor}, by ShedLock's clock. */
    private record Times(long atMostUntilNanos, Instant atLeastUntil) {
        static Times of(LockConfiguration job) {
            long atMostNanos = JobMark.capped(job.getLockAtMostFor()).toNanos();
            // ShedLock's clock drops fractions of a millisecond, so a time of zero could look like a rest.
            Instant atLeastUntil = job.getLockAtLeastFor().isZero() ? Instant.EPOCH : job.getLockAtLeastUntil();
            return new Times(System.nanoTime() + atMostNanos, atLeastUntil);
        }

        Duration atMostLeft() {
            return Duration.ofNanos(atMostUntilNanos - System.nanoTime());
        }

        Duration atLeastLeft() {
            return Duration.between(ClockProvider.now(), atLeastUntil);
        }
    }
}
