package io.whatnot.core.embedded;

import io.whatnot.core.model.ReadableDuration;
import java.time.Duration;
import java.util.Objects;

/** The limits for the time of a fence. */
public final class FenceTime {
    /** The default. It is twice the default ttl, so that locks outlast a short outage of the record. */
    public static final Duration USUAL = Duration.ofSeconds(20);

    /** Instances hear of renewals once a second, so a shorter fence would close at each change of the leader. */
    private static final Duration MIN = Duration.ofSeconds(5);

    private static final Duration MAX = Duration.ofMinutes(10);

    private static final long RENEWAL_MILLIS_MAX = 4_000;

    private FenceTime() {}

    /** How often a leader renews the record. Locks outlast an outage of the record for the rest of the fence's time. */
    public static long renewalMillis(long fenceMillis) {
        return Math.min(fenceMillis / 5, RENEWAL_MILLIS_MAX);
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
