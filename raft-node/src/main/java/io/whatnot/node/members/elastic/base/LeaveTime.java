package io.whatnot.node.members.elastic.base;

import java.time.Duration;

/** The time that an instance has to leave its cluster, by the loop's clock. */
public record LeaveTime(long begunAt, long millis) {
    /** Platforms usually kill a process 30 s after SIGTERM. */
    public static final long USUAL_MILLIS = 20_000;

    /** With less, a busy machine may not complete even a hand-over to a voter that is up to date. */
    public static final long SAFE_MILLIS = 5_000;

    /** The end of a grace period is for the record, and for the end of the process. */
    private static final long RESERVE_MILLIS = 5_000;

    private static final Duration GRACE_MAX = Duration.ofDays(1);

    /** The time for leaving that fits into a platform's grace period. */
    public static long within(Duration grace) {
        long millis = grace.isNegative() ? 0 : (grace.compareTo(GRACE_MAX) < 0 ? grace : GRACE_MAX).toMillis();
        return Math.max(millis / 2, millis - RESERVE_MILLIS);
    }

    public long deadline() {
        return begunAt + millis;
    }

    /** The last quarter is kept for the removal. */
    Report.LeaveTimes from(long now) {
        long left = Math.max(0, deadline() - now);
        return new Report.LeaveTimes(Math.max(0, left - Math.max(SAFE_MILLIS, millis / 4)), left);
    }
}
