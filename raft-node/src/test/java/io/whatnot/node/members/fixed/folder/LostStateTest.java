package io.whatnot.node.members.fixed.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Who has lost its memory, and until when. */
final class LostStateTest {
    private static final RaftMetadata BLANK = RaftMetadata.blank("shop", "n1", 7);
    private static final RaftMetadata VOTER =
            BLANK.founding(Map.of("127.0.0.1:1", 7L)).withVote(5, "").started();

    private long nowNanos = -1_000; // as a clock may well begin

    private final Scheduler clock = new Scheduler() {
        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public Timer schedule(long delayMillis, Runnable task) {
            throw new AssertionError("nothing is to be scheduled");
        }
    };

    private LostState of(RaftMetadata atStart, boolean hasLog) {
        return new LostState(atStart, 77, hasLog, clock, 500);
    }

    @Test
    void whoNeverWasAVoterHasNothingToForget() {
        LostState fresh = of(BLANK.started(), false);

        assertThat(fresh.isLost()).isFalse();
        assertThat(fresh.isQuiet()).isFalse();
    }

    @Test
    void aVoterThatStartsWithoutItsLogHasLostItsMemory() {
        assertThat(of(VOTER, false).isLost()).isTrue();
        assertThat(of(VOTER, true).isLost()).isFalse();
    }

    @Test
    void aVoterIsQuietForOneElectionTimeoutAfterItsStart() {
        for (boolean hasLog : List.of(true, false)) {
            nowNanos = -1_000;
            LostState voter = of(VOTER, hasLog);
            assertThat(voter.isQuiet()).isTrue();

            nowNanos += 499_999_999;
            assertThat(voter.isQuiet()).isTrue();
            nowNanos += 1;
            assertThat(voter.isQuiet()).isFalse();
        }
    }

    @Test
    void itEndsWhenTheLogSaysThatALeaderHasHeardOfIt() {
        LostState voter = of(VOTER, false);

        assertThat(voter.rejoined(voter.incarnation(), 5)).isTrue();

        assertThat(voter.isLost()).isFalse();
        assertThat(voter.rejoined(voter.incarnation(), 6))
                .as("nothing is left to end")
                .isFalse();
    }

    @Test
    void whatWasSaidOfAnEarlierLossDoesNotEndThisOne() {
        LostState voter = of(VOTER.started(), false);

        assertThat(voter.rejoined(of(VOTER, false).incarnation(), 9)).isFalse();

        assertThat(voter.isLost()).isTrue();
    }

    @Test
    void whatWasSaidOfAnotherLifeWithTheSameNumberDoesNotEndThisOne() {
        LostState voter = of(VOTER, false);
        LostState copy = new LostState(VOTER, 78, false, clock, 500);

        assertThat(LostState.starts(copy.incarnation()))
                .isEqualTo(LostState.starts(voter.incarnation()))
                .isEqualTo(VOTER.incarnation());
        assertThat(voter.rejoined(copy.incarnation(), 9)).isFalse();
    }

    @Test
    void aLeaderOfATermThatWasOverAtTheStartDoesNotEndIt() {
        LostState voter = of(VOTER, false);

        assertThat(voter.rejoined(voter.incarnation(), 4)).isFalse();

        assertThat(voter.isLost()).isTrue();
    }

    @Test
    void whoIsElectedByAllRemembersAsMuchAsAnybody() {
        LostState voter = of(VOTER, false);

        voter.elected();

        assertThat(voter.isLost()).isFalse();
    }
}
