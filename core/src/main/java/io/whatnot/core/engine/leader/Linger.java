package io.whatnot.core.engine.leader;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the next entry waits a moment for more requests.
 *
 * <p>A busy client sends its next request as soon as it has an answer. If the leader never waits, such clients form two groups that take
 * turns: the requests of one group arrive just after the entry of the other has started. So the leader waits for as many new requests as
 * it has just answered. Both groups then share one entry. The idea is that of {@code linger.ms} in Kafka and {@code commit_delay} in
 * PostgreSQL.
 *
 * <p>Waiting does not help if clients are far away, or do other work between requests. So this class keeps a balance: the time of the saved
 * entries, minus the time of the waits. While the balance is negative, no entry waits.
 *
 * <p>A timer ends each wait, after {@link #WAIT_MILLIS_MAX} at the latest. Priority requests wait too. If requests never overlap, none waits.
 */
final class Linger {
    /** The limits of the time-out of a wait. Between them, it is as long as the last entry took: a longer wait can't save time. */
    static final long WAIT_MILLIS_MIN = 2;

    static final long WAIT_MILLIS_MAX = 8;

    /** With more requests than this, two groups are faster: clients work on one while the nodes work on the other. */
    static final int REQUESTS_MAX = 128;

    /** After a useless wait, up to this many entries start without waiting. Then one waits again, because the load may have changed. */
    static final int ENTRIES_UNTIL_RETRY = 200;

    /** The upper limit of the balance, as a number of useless waits. */
    static final int USELESS_WAITS_MAX = 10;

    private final Scheduler scheduler;
    private final Runnable timeIsUp;

    private long balanceNanos;
    /** The number of requests that the next entry waits for; 0 if it does not wait. */
    private int expected;

    private long timeoutMillis = WAIT_MILLIS_MIN;
    private long lastEntryNanos;
    private long answeredAtNanos;
    private long waitingSinceNanos;
    /** Set while requests wait. */
    private Scheduler.@Nullable Timer timer;

    /** @param timeIsUp called on the scheduler's thread when the expected requests have not arrived in time */
    Linger(Scheduler scheduler, Runnable timeIsUp) {
        this.scheduler = scheduler;
        this.timeIsUp = timeIsUp;
    }

    /**
     * Called when an entry has been applied, before its clients get their answers.
     *
     * @param answered the number of its requests
     * @param queued the number of requests that are already queued for the next entry
     * @param entryNanos how long the entry was in flight
     */
    synchronized void entryApplied(int answered, int queued, long entryNanos) {
        reset();
        if (balanceNanos < 0) {
            balanceNanos += timeoutNanos() / ENTRIES_UNTIL_RETRY;
        } else if (answered + queued <= REQUESTS_MAX) {
            expected = answered + queued;
            timeoutMillis = Math.clamp(TimeUnit.NANOSECONDS.toMillis(entryNanos), WAIT_MILLIS_MIN, WAIT_MILLIS_MAX);
            lastEntryNanos = Math.min(entryNanos, timeoutNanos());
            answeredAtNanos = scheduler.nanoTime();
        }
    }

    /** Whether these queued requests should wait for more. If so, ask again after the next request, and when the time is up. */
    synchronized boolean shouldWait(int queued) {
        if (expected == 0 || queued == 0) {
            return false;
        }
        long now = scheduler.nanoTime();
        if (queued >= expected || now - answeredAtNanos >= timeoutNanos()) {
            finish(queued >= expected ? lastEntryNanos : 0);
            return false;
        }
        if (timer == null) {
            waitingSinceNanos = now;
            timer = scheduler.schedule(timeoutMillis, this::expire);
        }
        return true;
    }

    /** A timer that was cancelled too late ends the next wait early, which does no harm. */
    private void expire() {
        synchronized (this) {
            finish(0);
        }
        timeIsUp.run();
    }

    private void finish(long savedNanos) {
        if (timer != null) {
            long waitedNanos = Math.min(scheduler.nanoTime() - waitingSinceNanos, timeoutNanos());
            balanceNanos = Math.min(balanceNanos + savedNanos - waitedNanos, USELESS_WAITS_MAX * timeoutNanos());
        }
        reset();
    }

    private long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    private void reset() {
        expected = 0;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
