package io.whatnot.node.faults.elastic;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Decides from samples whether the fence allows a loss of data, by docs/reference/elastic-rules.md#the-fence. It does if the record has
 * stood still for the whole fence, the faults explain that, and an instance then reaches the record but less than half of
 * the voters.
 */
final class FenceExpiry {
    /**
     * The record and the faults at one moment. Instances are named by any text.
     *
     * @param running the instances that have neither ended nor been paused
     * @param withDatabase the instances whose way to the database has no fault
     */
    record Sample(
            long serial,
            List<String> voters,
            Set<String> running,
            Set<String> withDatabase,
            BiPredicate<String, String> connected) {
        /** Half of the voters go on without a loss. */
        private boolean reachesHalf(String instance) {
            long reached = voters.stream()
                    .filter(voter ->
                            running.contains(voter) && (voter.equals(instance) || connected.test(instance, voter)))
                    .count();
            return 2 * reached >= voters.size();
        }

        private Stream<String> writers() {
            return running.stream().filter(withDatabase::contains);
        }
    }

    private final long fenceNanos;
    private long serial = -1;
    private long sampledNanos;
    private long writtenAfterNanos;
    private boolean wasRenewalPrevented;
    private boolean couldTakeOver;
    private boolean allowsLoss;

    FenceExpiry(Duration fence, long nowNanos) {
        fenceNanos = fence.toNanos();
        sampledNanos = nowNanos - fenceNanos / 5; // a healthy leader renews so often
    }

    /** What the last sample has shown may have lasted until now. */
    void add(long nowNanos, Sample sample) {
        allowsLoss |= wasRenewalPrevented && couldTakeOver && nowNanos - writtenAfterNanos >= fenceNanos;
        if (sample.serial != serial) {
            serial = sample.serial;
            writtenAfterNanos = sampledNanos;
            wasRenewalPrevented = false;
        }
        sampledNanos = nowNanos;
        wasRenewalPrevented |= sample.writers().filter(sample.voters::contains).noneMatch(sample::reachesHalf);
        couldTakeOver = !sample.writers().allMatch(sample::reachesHalf);
    }

    boolean allowsLoss() {
        return allowsLoss;
    }
}
