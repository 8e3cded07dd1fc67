package io.whatnot.core.engine.keys;

import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The pauses between the attempts of a write that only cached leases block. They begin short, because a holder releases an idle
 * lease within a round trip, and may cache it again soon after. They grow while the same lease stays, as when its holder is dead.
 */
final class RecallPauses {
    /** Below the 5 s for which etcdctl waits, so that its user learns who holds the lease. */
    static final long MILLIS_MAX = 3_000;

    private static final long PAUSE_MILLIS_MAX = 200;

    private final long firstNanos;
    private @Nullable LeaseId blocker;
    private long pauseMillis;

    RecallPauses(long nowNanos) {
        this.firstNanos = nowNanos;
    }

    boolean isOver(long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - firstNanos) >= MILLIS_MAX;
    }

    /** The pause after a refusal that names its blockers. */
    long millisAfter(Refused refused) {
        LeaseId first = ((Detail.Blocked) refused.detail()).blockers().get(0).id();
        pauseMillis = first.equals(blocker) ? Math.min(pauseMillis + pauseMillis / 2 + 1, PAUSE_MILLIS_MAX) : 0;
        blocker = first;
        return pauseMillis;
    }
}
