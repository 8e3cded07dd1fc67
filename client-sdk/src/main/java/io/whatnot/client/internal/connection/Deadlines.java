package io.whatnot.client.internal.connection;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import org.jspecify.annotations.Nullable;

/**
 * When a call fails, by the client's monotonic clock.
 *
 * @param nanos in any case
 * @param unservedNanos if no reachable node knows a leader
 * @param limitedNanos if a rate limit holds it back
 * @param putOffNanos if the cluster puts it off for any other reason, such as a recovery
 * @param callersNanos the start of the own instance postpones the others, but not beyond this one
 */
public record Deadlines(long nanos, long unservedNanos, long limitedNanos, long putOffNanos, long callersNanos) {
    /** For a deadline that a call does not have. */
    public static final long NEVER = Long.MAX_VALUE;

    /** For a call that never times out. */
    public static final Deadlines NONE = at(NEVER);

    public static Deadlines at(long nanos) {
        return new Deadlines(nanos, NEVER, NEVER, NEVER, NEVER);
    }

    /** For a call that does not wait for the start of the own instance. */
    public static Deadlines strictlyAt(long nanos) {
        return new Deadlines(nanos, NEVER, NEVER, NEVER, nanos);
    }

    boolean canPass() {
        return nanos != NEVER || unservedNanos != NEVER || limitedNanos != NEVER || putOffNanos != NEVER;
    }

    /** Whether the call must fail. The refusal is the last one after which it was sent again, if any. */
    boolean havePassed(long nowNanos, boolean isServed, boolean isStarting, @Nullable Refused refusal) {
        boolean isLimited = refusal != null && refusal.code() == ErrorCode.RATE_LIMITED;
        if (isLimited && hasPassed(limitedNanos, nowNanos)) {
            return true;
        }
        return (!isStarting || hasPassed(callersNanos, nowNanos))
                && (hasPassed(nanos, nowNanos)
                        || (!isServed && hasPassed(unservedNanos, nowNanos))
                        || (refusal != null && !isLimited && hasPassed(putOffNanos, nowNanos)));
    }

    private static boolean hasPassed(long deadlineNanos, long nowNanos) {
        return deadlineNanos != NEVER && deadlineNanos - nowNanos <= 0;
    }
}
