package io.whatnot.core.embedded;

import io.whatnot.core.model.ReadableDuration;
import java.time.Duration;
import java.util.Objects;

/** The limits for the time of a fence. */
public final class FenceTime {
    /** Instances hear of renewals once a second, so a shorter fence would close at each change of the leader. */
    private static final Duration MIN = Duration.ofSeconds(5);

    private static final Duration MAX = Duration.ofMinutes(10);

    private static final long DIRECTORY_RENEWAL_MILLIS_MAX = 4_000;

    private FenceTime() {}

    /** How often a leader renews the record. In a {@link Directory}, the first instance waits for that, so it is bounded. */
    public static long renewalMillis(long fenceMillis, boolean isDirectory) {
        return isDirectory ? Math.min(fenceMillis / 5, DIRECTORY_RENEWAL_MILLIS_MAX) : fenceMillis / 5;
    }

    /** How long a directory must stay without a record before an instance takes itself for the first. */
    public static long firstStartMillis(long fenceMillis) {
        return Math.max(3_000, 2 * renewalMillis(fenceMillis, true));
    }

    /**
     * Returns the time.
     *
     * @throws IllegalArgumentException if it is outside the limits
     */
    public static Duration checked(Duration time) {
        Objects.requireNonNull(time, "time must not be null");
        if (time.compareTo(MIN) < 0 || time.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("the time of the fence is " + ReadableDuration.of(time)
                    + ", but must be from 5 seconds to 10 minutes. Choose a time that is longer than a usual outage of"
                    + " the record, such as 20 seconds");
        }
        return time;
    }
}
