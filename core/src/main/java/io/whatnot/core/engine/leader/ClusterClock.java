package io.whatnot.core.engine.leader;

import io.whatnot.core.time.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The leader's source of cluster time. It starts at the time of the last applied entry and follows the monotonic clock.
 * A gap between two samples (a process pause or machine stall) counts as one election timeout at most; the rest is
 * discarded. So cluster time never goes back, never runs faster than real time, and stops while no leader may serve.
 * After a pause, the leader does not expire all sessions whose heartbeats are waiting in its sockets.
 *
 * <p>{@link ClusterTicker} samples it every {@link #sampleMillis}. That is a quarter of the election timeout, so time in which
 * the node runs never counts as a gap, and an idle leader sleeps most of the time.
 */
final class ClusterClock {
    private static final int SAMPLES_IN_ELECTION_TIMEOUT = 4;

    private final Scheduler scheduler;
    private final long gapNanosMax;
    private final BooleanSupplier isFenced;
    private boolean running;
    private long timeMillis;
    private long sampledNanos;

    ClusterClock(Scheduler scheduler, long electionTimeoutMillis, BooleanSupplier isFenced) {
        this.isFenced = isFenced;
        this.scheduler = scheduler;
        this.gapNanosMax = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
    }

    /** The longest time between two samples while the node is not stalled. */
    long sampleMillis() {
        return TimeUnit.NANOSECONDS.toMillis(gapNanosMax) / SAMPLES_IN_ELECTION_TIMEOUT;
    }

    synchronized void start(long timeMillis) {
        this.timeMillis = timeMillis;
        this.sampledNanos = scheduler.nanoTime();
        this.running = true;
    }

    /** The current cluster time in milliseconds; 0 (unknown) before the leader serves. */
    synchronized long now() {
        if (!running) {
            return 0;
        }
        long nanos = scheduler.nanoTime();
        if (isFenced.getAsBoolean()) {
            sampledNanos = nanos;
        }
        long gap = nanos - sampledNanos;
        if (gap > gapNanosMax) {
            sampledNanos = nanos - gapNanosMax;
            gap = gapNanosMax;
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(gap);
        timeMillis += millis;
        sampledNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        return timeMillis;
    }
}
