package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderChangesTest {
    private final LeaderChanges changes = new LeaderChanges(1_500);

    /** How often advice is given while a leader changes that often, at that pace. */
    private long advice(int times, long everySeconds) {
        return LongStream.rangeClosed(1, times)
                .filter(term -> changes.leaderIn(term, TimeUnit.SECONDS.toNanos(term * everySeconds)) != null)
                .count();
    }

    @Test
    void fiveLeadersInAMinuteAreAReasonToRaiseTheElectionTimeout() {
        for (int term = 1; term < 5; term++) {
            assertThat(changes.leaderIn(term, term)).isNull();
        }

        assertThat(changes.leaderIn(5, 5))
                .isEqualTo("The leader changed 5 times in the last minute. If the machines are busy, raise"
                        + " raft.electionTimeoutMillis (now 1500) on all nodes.");
    }

    @Test
    void aLeaderNowAndThenIsNoReason() {
        assertThat(advice(100, 20)).isZero();
    }

    @Test
    void theAdviceIsNotRepeatedForEachChange() {
        assertThat(advice(100, 1)).isEqualTo(20);
    }

    @Test
    void leadersThatLeaveAreNoReason() {
        for (int term = 1; term < 100; term++) {
            assertThat(changes.leaderIn(term, term)).isNull();
            changes.votersChanged();
        }
    }

    @Test
    void theSameLeaderHeardOfAgainIsNoChange() {
        for (int i = 0; i < 100; i++) {
            assertThat(changes.leaderIn(7, i)).isNull();
        }
    }
}
