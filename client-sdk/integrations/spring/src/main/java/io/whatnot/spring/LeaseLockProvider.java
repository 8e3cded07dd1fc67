package io.whatnot.spring;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Locks of the cluster for ShedLock. The lock of a job is the element {@code /shedlock/NAME}, with {@code lockAtMostFor} as its
 * ttl. After a job that took less than {@code lockAtLeastFor}, the element stays for the rest of that time.
 *
 * <ul>
 * <li>Times below 100 ms count as 100 ms, and times above ten years as ten years.
 * <li>If the cluster can't be reached, {@code unlock} returns after the request time-out, and goes on in the background.
 * {@code extend} waits until the cluster answers, or until the lock's time is over.
 * <li>If the cluster loses its memory, a running job keeps its lock as long as its session survives. Otherwise it writes the
 * element again after the recovery, and another process may be faster. The cluster can forget the {@code lockAtLeastFor} of a
 * finished job, and the lock of a dead process.
 * </ul>
 */
public final class LeaseLockProvider implements ExtensibleLockProvider {
    /** When a lock ends that its job does not unlock. */
    public enum Expiry {
        /** After {@code lockAtMostFor}, whatever happens to the process or its session. This is the default. */
        LOCK_AT_MOST_FOR,
        /**
         * Also when the session of the process ends, but not before {@code lockAtLeastFor}. A process that only lost its
         * connection is still running the job. So the thread that took the lock is interrupted, and {@code unlock} throws a
         * {@link LockException}. Another process does not wait until the job has stopped, so it can run twice at once.
         */
        WITH_SESSION
    }

    private final Namespace namespace;
    private final Expiry expiry;
    private final AtomicBoolean mayWatch = new AtomicBoolean(true);

    /** Locks in that namespace, with {@link Expiry#LOCK_AT_MOST_FOR}. */
    public LeaseLockProvider(Namespace namespace) {
        this(namespace, Expiry.LOCK_AT_MOST_FOR);
    }

    /** Locks in that namespace. Providers with different expiries exclude each other. */
    public LeaseLockProvider(Namespace namespace, Expiry expiry) {
        this.namespace = namespace.releasingEarly(); // ShedLock's locks know no transactions
        this.expiry = Objects.requireNonNull(expiry, "expiry must not be null");
    }

    /**
     * Takes the lock if it is free.
     *
     * @throws WhatnotException if the cluster refuses or does not answer. If it has granted the lock all the same, the provider
     *     frees it in the background.
     * @throws LockException if the thread is interrupted
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        try {
            return JobRun.start(namespace, expiry, job, mayWatch).map(run -> new JobLock(run, job));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockException("interrupted while locking \"" + job.getName() + "\"", e);
        }
    }

    /** ShedLock uses each lock object once: an extension gives a new object for the same run. */
    private static final class JobLock extends AbstractSimpleLock {
        private final JobRun run;

        JobLock(JobRun run, LockConfiguration job) {
            super(job);
            this.run = run;
        }

        @Override
        protected void doUnlock() {
            run.finish();
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
            try {
                return run.extend(longer) ? Optional.of(new JobLock(run, longer)) : Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LockException("interrupted while extending the lock of \"" + longer.getName() + "\"", e);
            } catch (WhatnotException e) {
                throw new LockException(
                        "could not extend the lock of \"" + longer.getName() + "\": " + e.getMessage(), e);
            }
        }
    }
}
