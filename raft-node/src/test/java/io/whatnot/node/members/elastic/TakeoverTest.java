package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Epochs;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.base.Generations;
import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.seat.Generation;
import io.whatnot.node.members.elastic.seat.MemberId;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Founding, and going on without a majority. */
class TakeoverTest {
    private static World with(World.Kind kind, int instances) {
        World world = new World(kind, 2);
        world.start(instances);
        world.settle();
        world.pass(1_000);
        return world;
    }

    private static SimulatedInstance killAllButOneFollower(World world) {
        SimulatedInstance survivor = world.voters().stream()
                .filter(it -> !it.seat.serves())
                .findFirst()
                .orElseThrow();
        world.running().filter(it -> it != survivor).forEach(SimulatedInstance::kill);
        return survivor;
    }

    @Test
    void oneInstanceServesAtOnceWithTokensFromTheClock() {
        World world = new World(World.Kind.RECORD, 1);
        world.start();

        assertThat(world.settle()).isLessThan(2_000);
        assertThat(world.generation().recoveryMillis()).isZero();
        assertThat(Revision.epochOf(world.generation().firstRevision()))
                .isEqualTo(Revision.epochOf(Epochs.clockFloor(world.timeOfDay())));
    }

    @Test
    void withoutARecordANewClusterHasHigherTokensOnceItsClockHasPassedTheBeginningOfTheLastEpoch() {
        long founded = Generations.atFounding(0, millisAt("14:05:00"));
        long first = Generations.afterLoss(founded, millisAt("14:10:00"));
        long second = Generations.afterLoss(first, millisAt("14:20:00"));

        assertThat(Generations.atFounding(0, millisAt("14:05:01"))).isGreaterThan(founded);
        assertThat(Generations.atFounding(0, millisAt("14:59:59"))).isLessThan(first);
        assertThat(Generations.atFounding(0, millisAt("15:00:01")))
                .isGreaterThan(first)
                .isLessThan(second);
        assertThat(Generations.atFounding(0, millisAt("16:00:01"))).isGreaterThan(second);
    }

    private static long millisAt(String time) {
        return Instant.parse("2027-01-08T" + time + "Z").toEpochMilli();
    }

    @Test
    void aSurvivorNamesWhomItWaitsForAndGoesOnWithItsDataWhenTheirEndIsProven() {
        World world = with(World.Kind.RECORD, 3);
        world.proves = false;
        List<SimulatedInstance> all = world.voters();
        SimulatedInstance survivor = killAllButOneFollower(world);
        MemberId id = survivor.seat.id;
        long epoch = Revision.epochOf(world.generation().firstRevision());
        world.start(2);
        world.pass(30_000);

        assertThat(world.leader()).isEmpty();
        all.stream()
                .filter(it -> it != survivor)
                .forEach(dead -> assertThat(survivor.waitsFor())
                        .contains(dead.endpoint + " (connection refused; its machine does not report)"));
        world.pass(35_000);
        assertThat(survivor.waitsFor()).contains("whatnot found --connect " + survivor.endpoint);

        world.proves = true;
        world.settle();
        assertThat(survivor.seat.id).isEqualTo(id);
        assertThat(Revision.epochOf(world.generation().firstRevision())).isEqualTo(epoch + 1);
        assertThat(survivor.waitsFor()).isEmpty();
    }

    @Test
    void aNewProcessAtTheSamePortOfTheSameSandboxIsProof() {
        World world = with(World.Kind.RECORD, 3);
        world.proves = false;
        world.voters().forEach(world::restart);

        world.settle();
        assertThat(world.losses).isOne();
    }

    @Test
    void oneOfTwoGoesOnWithoutProofLossOrNewEpoch() {
        World world = with(World.Kind.RECORD, 2);
        world.proves = false;
        Generation before = world.generation();
        killAllButOneFollower(world);

        assertThat(world.settle()).isLessThan(6_000);
        assertThat(world.losses).isZero();
        assertThat(world.generation().firstRevision()).isEqualTo(before.firstRevision());
    }

    @Test
    void aLeaderThatWasPassedOverKeepsItsDataInCaseItIsTheLastCopy() {
        World world = with(World.Kind.RECORD, 2);
        SimulatedInstance old = world.leader().orElseThrow();
        MemberId id = old.seat.id;
        old.pause(30_000);
        world.passUntil(() -> world.leader().isPresent());
        world.leader().orElseThrow().kill();
        world.settle();

        assertThat(world.membership().voters()).containsExactly(id);
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void votersThatMeetAgainAfterALongTimeElectALeader(World.Kind kind) {
        World world = with(kind, 3);
        Generation before = world.generation();
        List<SimulatedInstance> voters = world.voters();
        voters.forEach(it -> it.side = voters.indexOf(it));
        world.pass(30_000);
        world.elects = false;
        voters.forEach(it -> it.side = 0);
        world.pass(5_000);
        world.elects = true;
        world.settle();

        assertThat(world.generation()).isEqualTo(before);
    }

    @Test
    void ofTwoHalvesOnlyOneGoesOn() {
        World world = with(World.Kind.RECORD, 4);
        world.voters().subList(0, 2).forEach(it -> it.side = 1);
        world.pass(30_000);
        assertThat(world.membership().voters()).hasSize(2);

        world.running().forEach(it -> it.side = 0);
        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void aLearnerKeepsTheDataWhenAllVotersCrash() {
        World world = with(World.Kind.RECORD, 9);
        Set<MemberId> learners = world.membership().learners();
        world.voters().forEach(SimulatedInstance::kill);
        world.passUntil(() -> world.leader().isPresent());

        assertThat(world.leader().orElseThrow().seat.id).isIn(learners);
    }

    @Test
    void theRecoveryLastsForTheTtlInTheRecord() {
        World world = with(World.Kind.RECORD, 3);
        CompletableFuture<Boolean> kept = keepTtl(world, 0);
        world.passUntil(kept::isDone);
        assertThat(kept).isCompletedWithValue(true);
        world.running().forEach(SimulatedInstance::kill);
        world.start();
        world.settle();

        assertThat(world.generation().recoveryMillis()).isEqualTo(65_536);
    }

    @Test
    void aTtlOfAnEarlierTermIsNotWritten() {
        World world = with(World.Kind.RECORD, 3);
        CompletableFuture<Boolean> kept = keepTtl(world, 1);
        world.passUntil(kept::isDone);
        assertThat(kept).isCompletedWithValue(false);
    }

    private static CompletableFuture<Boolean> keepTtl(World world, int termsAgo) {
        SimulatedSeat seat = world.leader().orElseThrow().seat;
        return seat.owner.keepTtl(seat.status().term() - termsAgo, 65_536);
    }

    @Test
    void noLongTtlIsKeptWithoutARecordOrWhileItIsOutOfReach() {
        for (World world : List.of(with(World.Kind.RECORD, 1), with(World.Kind.TRUSTED_LIST, 1))) {
            world.isPlatformUp = false;
            CompletableFuture<Boolean> kept = keepTtl(world, 0);
            world.passUntil(kept::isDone);

            assertThat(kept).isCompletedWithValue(false);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void anEpochAfterALossIsAboveARaisedOne(World.Kind kind) {
        World world = with(kind, 3);
        CompletableFuture<Boolean> kept =
                world.leader().orElseThrow().seat.owner.keepRevision(Revision.startOf(99_000));
        world.passUntil(kept::isDone);
        assertThat(kept).isCompletedWithValue(true);
        killAllButOneFollower(world);
        world.settle();

        assertThat(Revision.epochOf(world.generation().firstRevision())).isEqualTo(99_001);
    }

    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void tokensGrowAfterAllInstancesWereGone(World.Kind kind) {
        World world = with(kind, 3);
        Generation before = world.generation();
        world.running().forEach(SimulatedInstance::stop);
        world.passUntil(() -> world.running().count() == 0);
        world.start(3);
        world.settle();

        assertThat(world.generation().firstRevision()).isGreaterThan(before.firstRevision() + (1L << 32));
        assertThat(world.generation().recoveryMillis()).isEqualTo(TtlBounds.USUAL_MILLIS);
    }

    @Test
    void afterAnOrderlyEndWithoutSessionsTheNextInstanceNeedsNoProofAndNoRecovery() {
        World world = with(World.Kind.RECORD, 1);
        world.proves = false;
        world.hasHolders = false;
        world.running().forEach(SimulatedInstance::stop);
        world.passUntil(() -> world.running().count() == 0);
        world.start();

        assertThat(world.settle()).isLessThan(2_000);
        assertThat(world.generation().recoveryMillis()).isZero();
        assertThat(world.store.record().ttlMillis()).isEqualTo(TtlBounds.USUAL_MILLIS);
    }

    @Test
    void aLeaderWritesADeletedRecordAgainAndNewcomersFoundNoSecondCluster() {
        World world = with(World.Kind.RECORD, 3);
        Generation before = world.generation();
        world.store.set(null);
        world.start(2);
        world.settle();

        assertThat(world.store.record().generation()).isEqualTo(before);
        assertThat(world.losses).isZero();
    }

    @Test
    void aDamagedRecordIsNamedAndLeftAlone() {
        World world = new World(World.Kind.RECORD, 1);
        world.store.set("holder: somebody else");
        SimulatedInstance instance = world.start();
        world.pass(5_000);

        assertThat(world.leader()).isEmpty();
        assertThat(instance.waitsFor()).contains("record is damaged", "Delete it");
    }

    @Test
    void aSecondServiceWithTheSameNameStaysOut() {
        World world = with(World.Kind.RECORD, 3);
        SimulatedInstance other = world.start("the bank", 12);
        world.pass(20_000);

        assertThat(world.membership().members()).hasSize(3);
        assertThat(other.waitsFor()).contains("in use by the shop", "one of the bank", "a name of its own");
    }

    @Test
    void afterAFalseProofTheOlderClusterEnds() {
        World world = with(World.Kind.RECORD, 3);
        Generation before = world.generation();
        world.lies = true;
        world.start().side = 1;
        world.pass(5_000);
        world.running().forEach(it -> it.side = 0);
        world.pass(30_000);
        world.lies = false;
        world.settle();

        assertThat(world.generation().firstRevision()).isGreaterThan(before.firstRevision());
    }

    @Test
    void withAListAloneAnOperatorFoundsTheClusterButNoSecondOne() {
        World world = new World(World.Kind.LIST, 1);
        List<SimulatedInstance> instances = world.start(3);
        world.pass(30_000);
        assertThat(world.leader()).isEmpty();
        assertThat(instances.get(1).waitsFor()).contains("whatnot found", "trustAfter");

        CompletableFuture<String> first = instances.get(1).seat.owner.found();
        world.settle();
        CompletableFuture<String> second = instances.get(2).seat.owner.found();
        world.passUntil(second::isDone);

        assertThat(first.join()).startsWith("A new cluster begins");
        assertThat(second.exceptionally(Loop::reason).join()).contains("has a cluster, whose leader is");
    }

    @Test
    void anOperatorFoundsNothingWhileAnInstanceWithAnotherSecretRuns() {
        World world = new World(World.Kind.LIST, 1);
        List<SimulatedInstance> instances = world.start(2);
        instances.get(1).hasOtherSecret = true;
        world.pass(1_000);
        CompletableFuture<String> found = instances.get(0).seat.owner.found();
        world.passUntil(found::isDone);

        assertThat(found.exceptionally(Loop::reason).join())
                .contains("an instance runs at 10.0.0.2:7400", "one secret");
    }

    @Test
    void anotherProgramAtADeadVotersAddressDoesNotStopAnOperatorUnlessItIsListed() {
        World world = with(World.Kind.RECORD, 3);
        world.proves = false;
        List<SimulatedInstance> all = world.voters();
        SimulatedInstance survivor = killAllButOneFollower(world);
        all.stream().filter(dead -> dead != survivor).forEach(dead -> world.otherPrograms.add(dead.endpoint));
        world.strangers.add(world.otherPrograms.get(0));
        world.pass(30_000);

        CompletableFuture<String> refused = survivor.seat.owner.found();
        world.passUntil(refused::isDone);
        assertThat(refused.exceptionally(Loop::reason).join())
                .contains("is listed as an instance", "take it off the list");

        world.strangers.clear();
        CompletableFuture<String> found = survivor.seat.owner.found();
        world.passUntil(found::isDone);
        assertThat(found).isCompleted();
        world.settle();
        assertThat(world.leader()).contains(survivor);
    }

    @Test
    void aTrustedListWithAStrangerFoundsNothingUntilTheStrangerWasAbsentForTheTime() {
        World world = new World(World.Kind.TRUSTED_LIST, 1);
        world.strangers.add("10.9.9.9:7400");
        SimulatedInstance instance = world.start();
        world.pass(30_000);
        assertThat(instance.waitsFor()).contains("10.9.9.9:7400 (connection refused)", "missing from the list for 5 s");

        world.strangers.clear();
        assertThat(world.settle()).isGreaterThan(3_500);
    }

    @Test
    void aTrustedListLetsNoMinorityGoOnWhileTheOthersAreListed() {
        World world = with(World.Kind.TRUSTED_LIST, 3);
        SimulatedInstance lonely = world.voters().get(0);
        lonely.side = 1;
        world.pass(60_000);

        assertThat(lonely.seat.serves()).isFalse();
        assertThat(lonely.waitsFor()).contains("do not agree");
    }
}
