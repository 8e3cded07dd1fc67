package io.whatnot.core.testing.simulation;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the time in every answer against the true cluster clock (I11).
 *
 * <p>An answer with the time c tells its client that the cluster clock was at most c when the call was sent. The client
 * computes all its deadlines from that. A time that is too early costs a lease only if that lease expires within the
 * error, which is rare, so this checker tests the claim itself. The true clock is what the committed entries show: none
 * may be later than c, plus the time between the call and the entry.
 */
final class TimeChecker implements Commit.Checker {
    private record Sample(String receiver, long sentNanos, long timeMillis) {}

    private final Violations violations;
    private final double rateMax;

    /** The cluster time of each committed entry, by the true time at which it was appended. */
    private final NavigableMap<Long, Long> entries = new TreeMap<>();

    /** The sample that allows future entries the earliest time. */
    private @Nullable Sample strictest;

    /** @param rateMax how fast a node's clock may run */
    TimeChecker(Violations violations, double rateMax) {
        this.violations = violations;
        this.rateMax = rateMax;
    }

    /** A client or a follower has received a time in the answer to a call that it sent at that true time. */
    void received(String receiver, long sentNanos, long timeMillis) {
        Sample sample = new Sample(receiver, sentNanos, timeMillis);
        check(sample, entries.floorEntry(sentNanos));
        check(sample, entries.higherEntry(sentNanos));
        long later = Math.max(sentNanos, strictest == null ? 0 : strictest.sentNanos);
        if (strictest == null || latestMillis(sample, later) < latestMillis(strictest, later)) {
            strictest = sample;
        }
    }

    @Override
    public void committed(Commit commit) {
        entries.merge(commit.appendedNanos(), commit.after().timeMillis(), Math::max);
        if (strictest != null) {
            check(strictest, entries.floorEntry(commit.appendedNanos()));
        }
    }

    private void check(Sample sample, Map.@Nullable Entry<Long, Long> entry) {
        if (entry == null) {
            return;
        }
        violations.require(
                entry.getValue() <= latestMillis(sample, entry.getKey()),
                "I11 the time in an answer had not passed when the call was sent",
                () -> "%s got the time %d for a call of %.1f ms, but the entry of %.1f ms has the time %d"
                        .formatted(
                                sample.receiver,
                                sample.timeMillis,
                                sample.sentNanos / 1e6,
                                entry.getKey() / 1e6,
                                entry.getValue()));
    }

    /** The latest cluster time that the sample allows at a true time. The cluster counts whole milliseconds. */
    private double latestMillis(Sample sample, long nanos) {
        return sample.timeMillis + 1 + Math.max(0, nanos - sample.sentNanos) * rateMax / 1e6;
    }
}
