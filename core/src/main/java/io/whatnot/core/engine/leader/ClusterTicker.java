package io.whatnot.core.engine.leader;

import io.whatnot.core.time.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Lets cluster time pass while this node leads. It samples the cluster clock regularly. When a deadline has passed and no other entry
 * follows, it proposes an empty entry (a tick), so that leases and sessions expire within a few milliseconds of their deadline.
 * Correctness does not depend on it: any later entry also expires what is due.
 */
final class ClusterTicker {
    /** Deadlines closer together than this are met by one tick. */
    static final long COALESCE_MILLIS = 5;

    private final TermLoop loop;
    private final ClusterClock clock;
    private final Proposer proposer;
    /** Written only by the thread that applies entries. */
    private volatile long nextDeadlineMillis;

    private long dueNanos;
    /** Null until the ticker has started. */
    private Scheduler.@Nullable Timer timer;
    /** The number of the latest timer. An older timer that fires while it is being replaced must do nothing. */
    private long lastTimer;

    ClusterTicker(TermLoop loop, ClusterClock clock, Proposer proposer, long nextDeadlineMillis) {
        this.loop = loop;
        this.clock = clock;
        this.proposer = proposer;
        this.nextDeadlineMillis = nextDeadlineMillis;
    }

    /** Call once the clock runs. */
    void start() {
        tickIfDue();
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Updates the next deadline, on the thread that has applied an entry. */
    void applied(long nextDeadlineMillis) {
        boolean sooner = nextDeadlineMillis < this.nextDeadlineMillis;
        this.nextDeadlineMillis = nextDeadlineMillis;
        if (sooner) {
            loop.run(this::wakeSooner);
        }
    }

    private void wakeSooner() {
        if (timer != null) {
            schedule(clock.now());
        }
    }

    private void wake(long number) {
        if (number == lastTimer) {
            timer = null;
            tickIfDue();
        }
    }

    private void tickIfDue() {
        long now = clock.now();
        try {
            if (nextDeadlineMillis <= now) {
                proposer.tick();
            }
        } finally { // without a next tick, nothing would expire
            schedule(now);
        }
    }

    private void schedule(long nowMillis) {
        long untilDeadline = Math.max(nextDeadlineMillis - nowMillis, COALESCE_MILLIS);
        long delay = Math.min(untilDeadline, clock.sampleMillis());
        long due = loop.nanoTime() + delay * 1_000_000;
        if (timer != null) {
            if (dueNanos - due <= 0) {
                return;
            }
            timer.cancel();
        }
        dueNanos = due;
        long number = ++lastTimer;
        timer = loop.schedule(delay, () -> wake(number));
    }
}
