package io.whatnot.node.etcd.oracle;

import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import java.util.List;

/**
 * Draws requests for leases. The servers' clocks differ, so no answer may depend on the moment of an expiry: the few
 * lasting leases outlive the run, and each other lease is granted and never used.
 */
final class LeaseRequests {
    private static final List<Long> LASTING = List.of(1L, 2L, 0xabcL, -5L, Long.MAX_VALUE);
    private static final long BRIEF_MIN = 10_000;
    private static final long BRIEF_MAX = 100_000_000;
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final Dice dice;
    private long nextBrief = BRIEF_MIN;

    LeaseRequests(Dice dice) {
        this.dice = dice;
    }

    static boolean isLasting(long id) {
        return LASTING.contains(id);
    }

    static boolean isChosenByClient(long id) {
        return isLasting(id) || (id >= BRIEF_MIN && id <= BRIEF_MAX);
    }

    /** The id of a lasting lease, which may not exist now. */
    long id() {
        return dice.pick(LASTING);
    }

    long idOrZero() {
        return dice.oneIn(20) ? 0 : id();
    }

    LeaseGrantRequest.Builder grant() {
        return dice.oneIn(6)
                ? LeaseGrantRequest.newBuilder()
                        .setID(dice.oneIn(2) ? 0 : nextBrief++)
                        .setTTL(dice.oneOf(Long.MIN_VALUE, -1, 0, 1, 2, 3))
                : LeaseGrantRequest.newBuilder()
                        .setID(id())
                        .setTTL(dice.oneOf(1_000_000, 1_000_001, 5_000_000, TTL_SECONDS_MAX, TTL_SECONDS_MAX + 1));
    }
}
