package io.whatnot.node.members.fixed.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.engine.base.ReplicatedLog.MemberChange;
import io.whatnot.core.engine.base.ReplicatedLog.MemberChange.Action;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Whom the leader takes in of those that gossip finds, and whom it lets go. */
final class RecruiterTest {
    private static final String SELF = "n1:1";
    private static final String NEW = "n4:1";
    private static final long DEAD_MILLIS = 60_000;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final FakeConsensus consensus = new FakeConsensus(() -> 0, List.of(SELF, "n2:1", "n3:1"), List.of());
    private final List<String> found = new ArrayList<>(List.of("n2:1", "n3:1"));
    private final Set<String> joined = new HashSet<>();
    private final Set<String> silent = new HashSet<>();
    private final Map<String, List<String>> voters = new HashMap<>();
    private final List<MemberChange> changes = new ArrayList<>();
    private long clusterIdOfOthers;
    private MemberOutcome outcome = MemberOutcome.DONE;

    @Test
    void whoWantsToJoinIsALearnerWhereThereAreVotersEnough() {
        begin(3);
        comes(NEW);

        scheduler.pass(5_000);

        assertThat(changes).containsExactly(new MemberChange(Action.ADD_LEARNER, NEW, ""));
    }

    @Test
    void whoWantsToJoinIsAVoterWhereThereAreTooFewAndSoIsALearnerThatIsThere() {
        begin(5);
        consensus.learners.add("n5:1");
        comes("n5:1");
        comes(NEW);

        scheduler.pass(5_000);

        assertThat(changes)
                .containsExactlyInAnyOrder(
                        new MemberChange(Action.ADD, NEW, ""), new MemberChange(Action.ADD, "n5:1", ""));
    }

    @Test
    void whoDoesNotKnowOfTheClusterYetIsAskedAgain() {
        begin(3);
        found.add(NEW);
        scheduler.pass(5_000);
        assertThat(changes).isEmpty();

        joined.add(NEW);
        scheduler.pass(1_000);

        assertThat(changes).hasSize(1);
    }

    @Test
    void nodesThatNeverJoinDoNotKeepOthersOut() {
        begin(3);
        found.addAll(List.of("a:1", "b:1"));
        scheduler.pass(5_000);
        comes(NEW);

        scheduler.pass(1_000);

        assertThat(changes).containsExactly(new MemberChange(Action.ADD_LEARNER, NEW, ""));
    }

    /** Its learners have joined as ours would. */
    @Test
    void aNodeOfAnotherClusterOfTheSameNameIsNotTakenIn() {
        begin(5);
        comes(NEW);
        voters.put(NEW, List.of("m1:1", "m2:1"));
        scheduler.pass(25_000);
        assertThat(changes).isEmpty();

        voters.put(NEW, List.of("m1:1", SELF));
        scheduler.pass(60_000);

        assertThat(changes).isNotEmpty();
    }

    @Test
    void aLearnerOfAnEarlierClusterWithTheSameVotersIsNotTakenIn() {
        begin(3);
        comes(NEW);
        voters.put(NEW, consensus.voters());
        clusterIdOfOthers = consensus.clusterId() + 1;

        scheduler.pass(25_000);

        assertThat(changes).isEmpty();
    }

    @Test
    void whoCannotBeTakenInIsTriedAgainAfterAWhileNotWithoutPause() {
        outcome = new MemberOutcome(MemberOutcome.Kind.NOT_NOW, "a voter does not answer");
        begin(3);
        comes(NEW);

        scheduler.pass(25_000);

        assertThat(changes).hasSizeBetween(2, 3);
    }

    @Test
    void aLearnerThatIsGoneForLongIsRemovedAndOneThatGossipAloneMissesIsNot() {
        begin(3);
        consensus.learners.addAll(List.of("gone:1", "unheard:1"));
        silent.add("gone:1");
        scheduler.pass(DEAD_MILLIS - 2_000);
        assertThat(changes).isEmpty();

        scheduler.pass(5_000);

        assertThat(changes).containsExactly(new MemberChange(Action.REMOVE, "gone:1", ""));
    }

    @Test
    void aNodeThatDoesNotLeadTakesNobodyIn() {
        consensus.leads = false;
        begin(5);
        comes(NEW);

        scheduler.pass(DEAD_MILLIS);

        assertThat(changes).isEmpty();
    }

    private void begin(int voters) {
        new Recruiter(voters, DEAD_MILLIS, () -> List.copyOf(found), peers, consensus, recorder, scheduler).begin();
    }

    private void comes(String raft) {
        found.add(raft);
        joined.add(raft);
    }

    private final Autopilot.Changes recorder = new Autopilot.Changes() {
        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public void change(MemberChange change, Consumer<MemberOutcome> told) {
            changes.add(change);
            if (outcome.equals(MemberOutcome.DONE)) {
                consensus.learners.remove(change.member());
                switch (change.action()) {
                    case ADD -> consensus.voters.add(change.member());
                    case ADD_LEARNER -> consensus.learners.add(change.member());
                    default -> {}
                }
            }
            told.accept(outcome);
        }
    };

    private final Autopilot.Peers peers = new Autopilot.Peers() {
        @Override
        public CompletableFuture<WhoResponse> ask(String raft) {
            return silent.contains(raft)
                    ? CompletableFuture.failedFuture(new IOException("no answer"))
                    : CompletableFuture.completedFuture(WhoResponse.newBuilder()
                            .setJoined(joined.contains(raft))
                            .setClusterId(clusterIdOfOthers)
                            .addAllVoters(voters.getOrDefault(raft, List.of()))
                            .build());
        }

        @Override
        public String nameOf(String raft) {
            return raft;
        }
    };
}
