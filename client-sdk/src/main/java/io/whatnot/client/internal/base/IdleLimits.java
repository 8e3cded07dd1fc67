package io.whatnot.client.internal.base;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.ReadableDuration;

/**
 * How many cached leases a client keeps while nobody uses them, and for how long.
 *
 * @param targetsMax the limit of their targets together
 * @param millis the time after the last use
 */
public record IdleLimits(int targetsMax, long millis) {
    /** The most targets that any cluster allows a session. */
    public static final int SESSION_TARGETS_MAX = 10_000;

    /** Leaves half of a session's room to other leases. */
    public static final IdleLimits DEFAULT = new IdleLimits(SESSION_TARGETS_MAX / 2, 60_000);

    public IdleLimits {
        if (targetsMax < 0 || targetsMax > SESSION_TARGETS_MAX) {
            throw new IllegalArgumentException("the number of idle cached leases is " + targetsMax
                    + ", but must be from 0 to " + SESSION_TARGETS_MAX + ", the limit of a session");
        }
        if (millis < LeaseCommand.TTL_MILLIS_MIN || millis > LeaseCommand.TTL_MILLIS_MAX) {
            throw new IllegalArgumentException("the idle time of cached leases is " + ReadableDuration.ofMillis(millis)
                    + ", but must be from 100 ms to a day");
        }
    }
}
