package io.whatnot.node.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.node.raft.jraft.EarlyElection.Ping;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Node b follows the leader c; a comes before b, and d after it. */
final class EarlyElectionTest {
    private static final long TERM = 7;
    private static final long LAST_INDEX = 100;
    private static final long TIMEOUT_MILLIS = 1_000;

    private final VirtualScheduler clock = new VirtualScheduler();
    private final FakeFollower follower = new FakeFollower();
    private final EarlyElection election = new EarlyElection("b", follower, clock, TIMEOUT_MILLIS);

    private static final class FakeFollower implements EarlyElection.Follower {
        final Deque<Ping> nextPings = new ArrayDeque<>();
        Ping laterPings = Ping.FAILED;
        long term = TERM;
        boolean isReady = true;
        boolean mayVote = true;
        boolean isConnected;
        boolean knowsLeader;
        boolean hasTimedOut;
        int pings;
        int stands;

        @Override
        public boolean followsIn(long asked) {
            return asked == term;
        }

        @Override
        public boolean knowsLeader() {
            return knowsLeader;
        }

        @Override
        public boolean mayVote() {
            return mayVote;
        }

        @Override
        public boolean isReadyToLead() {
            return isReady;
        }

        @Override
        public List<String> voters() {
            return List.of("a", "b", "c", "d", "e");
        }

        @Override
        public long lastLogIndex() {
            return LAST_INDEX;
        }

        @Override
        public boolean isConnectedFrom(String leader) {
            return isConnected;
        }

        @Override
        public void ping(String node, Consumer<Ping> outcome) {
            pings++;
            outcome.accept(nextPings.isEmpty() ? laterPings : nextPings.remove());
        }

        @Override
        public void timeOutLeader(long of) {
            hasTimedOut = true;
        }

        @Override
        public void stand() {
            assertThat(hasTimedOut).isTrue();
            stands++;
        }
    }

    private void streamCloses(long thenMillis) {
        election.streamClosed("c", TERM);
        clock.pass(thenMillis);
    }

    @Test
    void aFollowerStandsInItsTurnAndAgainUntilTheTermChanges() {
        streamCloses(EarlyElection.TURN_MILLIS - 1);
        assertThat(follower.stands).isZero();
        clock.pass(1 + EarlyElection.TURN_MILLIS);
        assertThat(follower.stands).isEqualTo(2);

        follower.term++;
        clock.pass(TIMEOUT_MILLIS);

        assertThat(follower.stands).isEqualTo(2);
        assertThat(clock.pending()).isZero();
    }

    @Test
    void aFollowerWithALongerLogStandsBeforeAFailedCandidateCanTryAgain() {
        election.refused("c", TERM, LAST_INDEX - 1);

        clock.pass(TIMEOUT_MILLIS / 2);
        assertThat(follower.stands).isZero();
        clock.pass(TIMEOUT_MILLIS / 4);
        assertThat(follower.stands).isOne();
    }

    @Test
    void aRefusalStartsNoElectionWithoutALongerLogInAnotherTermOrIfSomebodyHasWon() {
        election.refused("c", TERM, LAST_INDEX);
        election.refused("c", TERM - 1, LAST_INDEX - 1);
        clock.pass(TIMEOUT_MILLIS);
        election.refused("c", TERM, LAST_INDEX - 1);
        follower.knowsLeader = true;
        clock.pass(TIMEOUT_MILLIS);

        assertThat(follower.hasTimedOut).isFalse();
    }

    @Test
    void aLeaderThatAnswersOrIsSilentKeepsItsTimeOut() {
        for (Ping ping : List.of(Ping.ANSWERED, Ping.SILENT)) {
            follower.nextPings.add(Ping.FAILED); // the old connection was reset too
            follower.laterPings = ping;
            streamCloses(1);
            assertThat(election.admits("d", LAST_INDEX)).isTrue();
            clock.pass(2 * TIMEOUT_MILLIS);

            assertThat(follower.hasTimedOut).isFalse();
            assertThat(clock.pending()).isZero();
        }
    }

    @Test
    void aLeaderThatClosesItsPortLaterIsReplacedThen() {
        follower.nextPings.addAll(List.of(Ping.ANSWERED, Ping.ANSWERED));
        streamCloses(TIMEOUT_MILLIS / 2);

        assertThat(follower.stands).isPositive();
    }

    @Test
    void nothingHappensWhileTheLeaderHasAnotherStreamOrAfterItsTerm() {
        follower.isConnected = true;
        streamCloses(TIMEOUT_MILLIS);
        follower.isConnected = false;
        follower.term++;
        streamCloses(TIMEOUT_MILLIS);

        assertThat(follower.pings).isZero();
    }

    @Test
    void aLeaderThatConnectsAgainEndsTheAttempts() {
        streamCloses(EarlyElection.TURN_MILLIS);
        follower.isConnected = true;
        follower.hasTimedOut = false;
        clock.pass(TIMEOUT_MILLIS / 2);

        assertThat(election.admits("a", LAST_INDEX)).isTrue();
        assertThat(follower.hasTimedOut).isFalse();
    }

    @Test
    void ofTwoFollowersWithEqualLogsOnlyTheEarlierGetsAPreVote() {
        streamCloses(1);

        assertThat(election.admits("d", LAST_INDEX)).isFalse();
        assertThat(election.admits("a", LAST_INDEX)).isTrue();
        assertThat(election.admits("d", LAST_INDEX + 1)).isTrue();
        assertThat(follower.hasTimedOut).isTrue();
    }

    @Test
    void aFollowerThatCannotLeadLetsALaterOneGoFirst() {
        follower.isReady = false;
        streamCloses(1);

        assertThat(election.admits("d", LAST_INDEX)).isTrue();
    }

    @Test
    void aFollowerThatGrantedAPreVotePausesAndStandsIfTheCandidateDoesNotWin() {
        streamCloses(1);
        election.granted();

        clock.pass(EarlyElection.PAUSE_MILLIS_MAX - 1);
        assertThat(follower.stands).isZero();
        clock.pass(EarlyElection.PAUSE_MILLIS_MAX);
        assertThat(follower.stands).isPositive();
    }

    @Test
    void aFollowerThatHasJustStartedTakesPartOnceItMayVote() {
        follower.mayVote = false;
        streamCloses(TIMEOUT_MILLIS / 2);
        assertThat(election.admits("d", LAST_INDEX)).isTrue();
        assertThat(follower.hasTimedOut).isFalse();

        follower.mayVote = true;
        clock.pass(EarlyElection.PAUSE_MILLIS_MAX);

        assertThat(follower.stands).isPositive();
    }

    @Test
    void afterOneTimeOutOnlyTheUsualRulesApply() {
        streamCloses(TIMEOUT_MILLIS + EarlyElection.PAUSE_MILLIS_MAX);

        assertThat(election.admits("d", LAST_INDEX)).isTrue();
        assertThat(clock.pending()).isZero();
    }
}
