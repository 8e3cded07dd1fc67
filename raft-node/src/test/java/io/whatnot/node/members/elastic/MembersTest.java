package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.base.MemberProcess;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Instances come and go while a majority of the voters lives. */
class MembersTest {
    @ParameterizedTest
    @EnumSource
    void allAreReplacedOneByOneAndThenAtOnceWithoutLossOrStall(World.Kind kind) {
        World world = World.with(kind, 3);
        for (int i = 0; i < 4; i++) {
            SimulatedInstance oldest = world.running().findFirst().orElseThrow();
            world.start();
            world.pass(1_000);
            oldest.stop();
            world.passUntil(() -> oldest.hasEnded);
        }
        List<SimulatedInstance> blue = world.running().toList();
        world.start(3);
        blue.forEach(SimulatedInstance::stop);

        assertThat(world.settle()).isLessThan(10_000);
        assertThat(world.losses).isZero();
        assertThat(world.longestStallMillis).isLessThan(500);
    }

    @Test
    void ofTwentyFiveVoteAndTwoLearnAndTheLastOneKeepsTheData() {
        World world = World.with(World.Kind.RECORD, 20);
        assertThat(world.membership().voters()).hasSize(5);
        assertThat(world.membership().learners()).hasSize(2);
        SimulatedInstance client = world.running()
                .filter(it -> !world.membership().members().contains(it.seat.id))
                .findFirst()
                .orElseThrow();

        world.running().filter(it -> it != client).forEach(SimulatedInstance::stop);

        assertThat(world.settle()).isLessThan(10_000);
        assertThat(world.voters()).containsExactly(client);
        assertThat(world.losses).isZero();
        world.pass(1_000);
        assertThat(world.store.record().voters()).extracting(MemberProcess::id).containsExactly(client.seat.id);
    }

    @ParameterizedTest
    @EnumSource
    void crashedVotersAreReplacedInSeconds(World.Kind kind) {
        World world = World.with(kind, 7);
        world.leader().orElseThrow().kill();
        world.running()
                .filter(it -> it.seat.status().membership().voters().contains(it.seat.id))
                .findFirst()
                .orElseThrow()
                .kill();

        assertThat(world.settle()).isLessThan(12_000);
        assertThat(world.losses).isZero();
    }

    @Test
    void theLastVoterWaitsForAnInstanceThatIsStarting() {
        World world = World.with(World.Kind.RECORD, 1);
        SimulatedInstance old = world.voters().get(0);
        world.start().pause(8_000);
        old.stop();

        world.pass(7_000);
        assertThat(old.hasEnded).isFalse();
        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void theLastVoterWaitsForASuccessorThatItsCachedListLacks() {
        World world = World.with(World.Kind.LIST, 1);
        SimulatedInstance old = world.voters().get(0);
        world.cachedList = List.of(old.endpoint);
        world.start().pause(8_000);
        old.stop();

        assertThat(world.settle()).isLessThan(15_000);
        assertThat(world.losses).isZero();
    }

    @Test
    void allStopAtOnceWithoutWaitingForEachOther() {
        World world = World.with(World.Kind.RECORD, 6);
        world.running().forEach(SimulatedInstance::stop);

        assertThat(world.passUntil(() -> world.running().count() == 0)).isLessThan(5_000);
        assertThat(world.store.record().voters()).isEmpty();
    }

    @Test
    void aVoterThatCanNotLeaveEndsAfterTwentySeconds() {
        World world = World.with(World.Kind.LIST, 3);
        SimulatedInstance lonely = world.voters().get(0);
        lonely.side = 1;
        lonely.stop();

        assertThat(world.passUntil(() -> lonely.hasEnded)).isBetween(20_000L, 21_000L);
    }

    @Test
    void aVoterThatWasPausedForAMinuteComesBackWithANewId() {
        World world = World.with(World.Kind.RECORD, 4);
        SimulatedInstance paused = world.leader().orElseThrow();
        MemberId before = paused.seat.id;
        paused.pause(60_000);
        world.pass(30_000);
        assertThat(world.membership().voters()).hasSize(3).doesNotContain(before);

        world.settle();
        assertThat(paused.seat.id).isNotEqualTo(before);
        assertThat(world.losses).isZero();
    }

    @Test
    void oneOfThreeKeepsItsPlaceWhileItMayComeBack() {
        World world = World.with(World.Kind.RECORD, 3);
        Membership before = world.membership();
        world.voters().get(2).pause(20_000);
        world.pass(30_000);

        assertThat(world.membership()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void oneOfThreeIsRemovedWhenItsEndIsProven(World.Kind kind) {
        World world = World.with(kind, 3);
        world.voters().get(2).kill();
        world.pass(10_000);

        assertThat(world.membership().voters()).hasSize(2);
    }

    @Test
    void aSlowLearnerKeepsItsDataWhileNobodyWaitsForItsPlace() {
        World world = World.with(World.Kind.RECORD, 1);
        SimulatedInstance slow = world.start();
        world.passUntil(() -> !world.membership().learners().isEmpty());
        MemberId id = slow.seat.id;
        slow.pause(15_000);
        world.settle();

        assertThat(slow.seat.id).isEqualTo(id);
    }

    @Test
    void anInstanceThatIsSlowToStartItsReplicaIsStillAdded() {
        World world = World.with(World.Kind.RECORD, 1);
        SimulatedInstance slow = world.start();
        MemberId id = slow.seat.id;
        slow.seat.startMillis = 12_000;
        world.settle();

        assertThat(slow.seat.id).isEqualTo(id);
    }

    @Test
    void aLearnerThatComesBackWhileItIsReplacedIsOneTooMany() {
        for (long pauseMillis = 3_000; pauseMillis <= 5_000; pauseMillis += 250) {
            World world = World.with(World.Kind.RECORD, 8);
            MemberId learner = Collections.min(world.membership().learners());
            world.running()
                    .filter(it -> !world.membership().members().contains(it.seat.id))
                    .forEach(it -> it.seat.startMillis = 1_500);
            world.at(learner.endpoint()).pause(pauseMillis);
            world.pass(10_000);

            assertThat(world.membership().learners()).hasSize(2);
        }
    }

    @Test
    void whileThePlatformIsDownTheClusterElectsAndRemovesButPromotesNobody() {
        World world = World.with(World.Kind.RECORD, 7);
        world.isPlatformUp = false;
        world.leader().orElseThrow().kill();
        world.pass(20_000);
        assertThat(world.membership().voters()).hasSize(4);
        assertThat(world.membership().learners()).hasSize(2);

        world.isPlatformUp = true;
        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void anInstanceThatIsTooOldStaysAClient() {
        World world = World.with(World.Kind.RECORD, 2);
        SimulatedInstance old = world.start("the shop", 11);
        world.pass(15_000);

        assertThat(world.membership().members()).hasSize(2).doesNotContain(old.seat.id);
        assertThat(old.waitsFor()).isEmpty();
    }

    @Test
    void votersAreSpreadOverZones() {
        World world = new World(World.Kind.RECORD, 1);
        world.zones = endpoint -> endpoint.matches("10\\.0\\.0\\.1[12]:.*") ? endpoint : "crowded";
        world.start();
        world.settle();
        world.start(11);
        world.settle();

        assertThat(world.voters()).extracting(it -> it.endpoint).contains("10.0.0.11:7400", "10.0.0.12:7400");
    }

    @Test
    void anInstanceWhoseNodeFailsRestsAndJoinsAgain() {
        World world = World.with(World.Kind.RECORD, 3);
        world.leader().orElseThrow().seat.owner.failed("its snapshot is damaged");
        world.pass(8_000);
        assertThat(world.membership().members()).hasSize(2);

        world.settle();
        assertThat(world.losses).isZero();
    }
}
