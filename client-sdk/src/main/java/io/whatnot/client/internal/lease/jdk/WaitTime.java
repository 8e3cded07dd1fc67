package io.whatnot.client.internal.lease.jdk;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The wait of one call of a lock or a semaphore. As in {@code java.util.concurrent}, the time can have any length. A
 * request waits for at most a day and ends with its session, so one wait may need several requests.
 */
final class WaitTime {
    /** 292 years. */
    private static final long FOREVER = Long.MAX_VALUE;

    private static final long REQUEST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(LeaseCommand.TTL_MILLIS_MAX);

    private final Scheduler clock;
    private final long startNanos;
    private final long nanos;
    /** Whether the caller has named no time, so that the end of the wait is a failure. */
    private final boolean isDefault;

    /** Starts the wait. With zero or less, the call waits only for the cluster's answer. */
    WaitTime(Scheduler clock, long nanos) {
        this(clock, nanos, false);
    }

    private WaitTime(Scheduler clock, long nanos, boolean isDefault) {
        this.isDefault = isDefault;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.nanos = Math.max(0, nanos);
    }

    /** Starts the wait of a call that names no time. It has an end only if the thread may be waiting for itself. */
    static WaitTime byDefault(Scheduler clock, boolean meetsOwnLease) {
        DatabaseTransaction transaction = DatabaseTransaction.innermost();
        if (transaction != null) {
            return new WaitTime(clock, transaction.defaultWait().toNanos(), true);
        }
        return new WaitTime(clock, meetsOwnLease ? DatabaseTransaction.UNSEEN_DEADLOCK.toNanos() : FOREVER, true);
    }

    /** Returns the wait time-out for the next request. It is zero only if the caller asked for that. */
    Duration next() {
        return nanos == 0 ? Duration.ZERO : Duration.ofNanos(Math.clamp(leftNanos(), 1, REQUEST_NANOS_MAX));
    }

    private long leftNanos() {
        return nanos - (clock.nanoTime() - startNanos);
    }

    /** Repeats the attempt until it succeeds. Returns empty if the time is over first. */
    <T, E extends Exception> Optional<T> repeat(Attempt<T, E> attempt) throws E {
        while (true) {
            try {
                return Optional.of(attempt.run());
            } catch (WhatnotException e) {
                boolean isOver = leftNanos() <= 0;
                if (isFailure(e, isOver)) {
                    throw e;
                }
                if (isOver && isDefault) {
                    throw DatabaseTransaction.afterDefaultWait(e);
                }
                if (isOver) {
                    return Optional.empty();
                }
            }
        }
    }

    private boolean isFailure(WhatnotException e, boolean isOver) {
        return switch (e.code()) {
            case LOCK_TIMEOUT, TIMEOUT -> false;
            case SESSION_EXPIRED -> nanos == 0;
            // A failure if the request time-out has ended the request, and not the caller's wait time.
            case UNAVAILABLE, RECOVERING, RATE_LIMITED -> nanos == 0 || !isOver || e instanceof ClientClosedException;
            default -> true;
        };
    }

    /** Sends a request, and waits for its result. */
    interface Attempt<T, E extends Exception> {
        T run() throws E;
    }
}
