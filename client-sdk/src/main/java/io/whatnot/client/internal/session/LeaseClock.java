package io.whatnot.client.internal.session;

import io.whatnot.core.time.Scheduler;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/**
 * The clock for lease validity: the monotonic clock plus all forward jumps of the wall clock.
 *
 * <p>A monotonic clock may stop while the machine is suspended, but cluster time continues and expires this client's
 * leases. The wall clock can be set to any value, so it serves only to detect suspensions. If it gains more than a
 * second on the monotonic clock between two readings, the gain counts as elapsed time. So the client never reports a
 * lease as held that expired during a suspension. If the clock was only set, the next answer of the cluster proves the
 * leases again; see {@link #isInDoubt}. Backward jumps are ignored.
 */
final class LeaseClock {
    /** Clock synchronization makes smaller steps than this. Shorter suspensions are not detected. */
    static final long JUMP_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** Readings of the two clocks that are further apart than this can't be compared. */
    private static final long READING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** The wall clock counts whole milliseconds, so the difference of the two clocks always varies a little. */
    private static final long NOISE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The time for a heartbeat after a jump. After a real suspension, holders hear of their loss so much later. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Look(long aheadNanos, long skippedNanos, long doubtedUntilNanos) {}

    private final Scheduler scheduler;
    private final InstantSource wallClock;
    private final LongConsumer onJump;
    private final AtomicReference<Look> last;

    /**
     * Creates the clock and takes the first reading.
     *
     * @param onJump receives each wall clock jump in nanoseconds, on the thread that detects it; must not block
     */
    LeaseClock(Scheduler scheduler, InstantSource wallClock, LongConsumer onJump) {
        this.scheduler = scheduler;
        this.wallClock = wallClock;
        this.onJump = onJump;
        this.last = new AtomicReference<>(new Look(wallNanos() - scheduler.nanoTime(), 0, scheduler.nanoTime()));
    }

    /** Reads both clocks. The result never decreases, and only differences between results are meaningful. */
    long nanoTime() {
        while (true) {
            Look before = Objects.requireNonNull(last.get());
            long monotonic = scheduler.nanoTime();
            long ahead = wallNanos() - monotonic;
            if (Math.abs(ahead - before.aheadNanos) <= NOISE_NANOS) {
                return monotonic + before.skippedNanos; // the usual case writes nothing, so threads don't compete
            }
            if (scheduler.nanoTime() - monotonic > READING_NANOS_MAX) {
                continue; // this thread was paused between the readings
            }
            long jump = ahead - before.aheadNanos;
            long skipped = before.skippedNanos + (jump > JUMP_NANOS_MIN ? jump : 0);
            long doubtedUntil = jump > JUMP_NANOS_MIN ? monotonic + DOUBT_NANOS : before.doubtedUntilNanos;
            if (last.compareAndSet(before, new Look(ahead, skipped, doubtedUntil))) {
                if (Math.abs(jump) > JUMP_NANOS_MIN) {
                    onJump.accept(jump);
                }
                return monotonic + skipped;
            }
        }
    }

    /** Whether a reading has just found a forward jump. Until this is over, only a holder that asks loses its lease. */
    boolean isInDoubt() {
        return scheduler.nanoTime() - Objects.requireNonNull(last.get()).doubtedUntilNanos < 0;
    }

    private long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wallClock.millis());
    }
}
