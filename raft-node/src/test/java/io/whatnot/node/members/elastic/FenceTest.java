package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.seat.Generation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters with a fence. The {@link World} fails a test if a generation serves after a newer one has. */
class FenceTest {
    private static World with(int instances) {
        World world = World.ofDatabase(3).settledWith(instances);
        world.pass(2_000);
        return world;
    }

    private static SimulatedInstance aFollower(World world) {
        return world.voters().stream()
                .filter(it -> !it.seat.serves())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void twentyInstancesThatStartAtOnceFormOneCluster() {
        World world = World.ofDatabase(1);
        world.start(20);
        world.settle();

        assertThat(world.generation().number()).isOne();
        assertThat(world.generation().recoveryMillis()).isZero();
    }

    @Test
    void theFirstInstanceWaitsForTheFenceAndTheNextAfterAnOrderlyEndForNothing() {
        World world = World.ofDatabase(1);
        world.hasHolders = false;
        SimulatedInstance first = world.start();
        assertThat(world.settle()).isBetween(20_000L, 22_000L);
        first.stop();
        world.passUntil(() -> first.hasEnded);

        world.start();
        assertThat(world.settle()).isLessThan(2_000);
        assertThat(world.generation().recoveryMillis()).isZero();
    }

    @Test
    void afterTheCrashOfAllLocksWorkRightAfterTheFence() {
        World world = with(5);
        world.running().forEach(SimulatedInstance::kill);
        SimulatedInstance next = world.start();
        long millis = world.passUntil(() -> next.waitsFor().contains("goes on by itself"));

        millis += world.settle();
        assertThat(millis).isBetween(20_000L, 22_000L);
        assertThat(world.generation().recoveryMillis()).isZero();
    }

    @Test
    void aSurvivorGoesOnWithItsDataAndAnOperatorIsNotNeeded() {
        World world = with(3);
        SimulatedInstance survivor = aFollower(world);
        long index = survivor.seat.status().lastIndex();
        world.running().filter(it -> it != survivor).forEach(SimulatedInstance::kill);
        world.pass(5_000);
        var found = survivor.seat.owner.found();
        world.settle();

        assertThatThrownBy(found::join).hasMessageContaining("needs no operator");
        assertThat(survivor.seat.status().lastIndex()).isGreaterThan(index);
    }

    @Test
    void oneOfTwoDoesNotWaitForTheFence() {
        World world = with(2);
        world.leader().orElseThrow().kill();

        assertThat(world.settle()).isLessThan(6_000);
        assertThat(world.losses).isZero();
    }

    @Test
    void aShortOutageOfTheRecordCostsNothingEvenWithAnElection() {
        World world = with(5);
        world.isPlatformUp = false;
        world.pass(2_000);
        world.leader().orElseThrow().kill();
        world.pass(11_000);
        world.isPlatformUp = true;
        world.pass(10_000);

        assertThat(world.longestStallMillis).isLessThan(2_500);
    }

    @Test
    void aLongOutagePausesTheClusterWhichThenWinsAgainstAStranger() {
        World world = with(3);
        Generation before = world.generation();
        SimulatedInstance stranger = world.start();
        stranger.side = 1;
        world.pass(16_000);
        assertThat(stranger.waitsFor()).contains("has a leader", "does not reach", "WHATNOT_ADDRESS");

        world.isPlatformUp = false;
        world.pass(22_000);
        assertThat(world.isServing()).isFalse();
        assertThat(world.voters())
                .hasSize(3)
                .allSatisfy(it -> assertThat(it.condition().pause()).contains("pauses"));
        world.pass(100_000);
        world.isPlatformUp = true;

        assertThat(world.passUntil(world::isServing)).isLessThan(2_000);
        world.pass(60_000);
        assertThat(world.generation()).isEqualTo(before);
        assertThat(world.voters())
                .allSatisfy(it -> assertThat(it.condition().pause()).isEmpty());
    }

    @Test
    void aLeaderThatDoesNotReachTheRecordHandsOverBeforeItsFenceCloses() {
        World world = with(3);
        SimulatedInstance old = world.leader().orElseThrow();
        old.reachesPlatform = false;
        world.pass(60_000);

        assertThat(world.leader().orElseThrow()).isNotSameAs(old);
        assertThat(world.longestStallMillis).isLessThan(1_000);
    }

    @Test
    void theLeadFindsTheOnlyVoterThatReachesTheRecord() {
        World world = with(5);
        for (SimulatedInstance only : world.voters()) {
            world.running().forEach(it -> it.reachesPlatform = it == only);
            world.pass(55_000);
            assertThat(world.leader()).containsSame(only);
            assertThat(world.isServing()).isTrue();
        }
    }

    @Test
    void aMajorityWithoutTheRecordStopsBeforeAMinorityGoesOnAndJoinsItLater() {
        World world = with(3);
        SimulatedInstance alone = aFollower(world);
        alone.side = 1;
        world.running().forEach(it -> it.reachesPlatform = it == alone);
        world.passUntil(alone.seat::serves);
        world.pass(30_000);

        world.running().forEach(it -> it.reachesPlatform = true);
        world.running().forEach(it -> it.side = 0);
        world.settle();
        assertThat(world.losses).isOne();
    }

    @Test
    void aMajorityThatIsPausedForLongerThanTheFenceDoesNotServeAgain() {
        World world = with(3);
        SimulatedInstance awake = aFollower(world);
        awake.side = 1;
        world.running().filter(it -> it != awake).forEach(it -> it.pause(40_000));
        world.pass(70_000);

        assertThat(world.running().filter(it -> it.seat.serves())).containsExactly(awake);
    }

    @Test
    void aFalseProofDoesNotCount() {
        World world = new World(World.Kind.RECORD, 1);
        world.fence = Duration.ofSeconds(20);
        world.settledWith(3).pass(2_000);
        Generation before = world.generation();
        world.lies = true;
        aFollower(world).side = 1;
        world.pass(60_000);

        assertThat(world.store.record().generation()).isEqualTo(before);
    }

    @Test
    void theRecordHasTheLongestFenceOfItsVotersAndNoneIfOneHasNone() {
        World world = new World(World.Kind.RECORD, 1);
        SimulatedInstance without = world.settledWith(1).leader().orElseThrow();
        for (int seconds : List.of(5, 30, 10)) {
            world.fence = Duration.ofSeconds(seconds);
            world.start();
        }
        world.settle();
        assertThat(world.store.record().fenceMillis()).isZero();

        without.stop();
        world.settle();
        world.pass(2_000);
        assertThat(world.store.record().fenceMillis()).isEqualTo(30_000);

        world.fence = null;
        SimulatedInstance newcomer = world.start();
        world.passUntil(() -> world.membership().allVoters().contains(newcomer.seat.id));
        assertThat(world.store.record().fenceMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSurvivorGoesOnAfterTheRecordWasRestoredOrDeleted(boolean isDeleted) {
        World world = with(1);
        String backup = world.store.record().text();
        world.running().forEach(SimulatedInstance::kill);
        world.start(3);
        world.settle();
        Generation before = world.generation();
        SimulatedInstance survivor = aFollower(world);
        world.running().filter(it -> it != survivor).forEach(SimulatedInstance::kill);
        world.pass(500);
        world.store.set(isDeleted ? null : backup);

        assertThat(world.settle()).isGreaterThan(20_000);
        assertThat(world.generation().clusterId()).isEqualTo(before.clusterId());
        assertThat(world.generation().firstRevision()).isGreaterThan(before.firstRevision());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void anIdleClusterSendsLessThanOneStatementASecond(int instances) {
        World world = with(instances);
        world.platformCalls = 0;
        world.pass(100_000);

        assertThat(world.platformCalls).isBetween(20, 100);
    }

    @Test
    void aFenceNeedsARecordAndASensibleTime() {
        World listed = new World(World.Kind.LIST, 1);
        listed.fence = Duration.ofSeconds(20);
        assertThatThrownBy(listed::start).hasMessageContaining("a fence needs a record");

        World hasty = World.ofDatabase(1);
        hasty.fence = Duration.ofMillis(20);
        assertThatThrownBy(hasty::start).hasMessageContaining("from 5 seconds to 10 minutes");
    }

    @Test
    void thoseWhoLeaveDoNotWaitForTheRowOfAProcessThatHasCrashed() {
        World world = with(4);
        aFollower(world).kill();
        world.pass(5_000);
        List<SimulatedInstance> rest = world.running().toList();
        assertThat(world.directory).hasSize(4);

        rest.forEach(SimulatedInstance::stop);
        assertThat(world.passUntil(() -> rest.stream().allMatch(it -> it.hasEnded)))
                .isLessThan(3_000);
    }

    @Test
    void aStrangerWaitsForTheFenceIfTheRecordIsDeleted() {
        World world = with(3);
        Generation before = world.generation();
        world.start().side = 1;
        for (int round = 0; round < 8; round++) {
            world.pass(8_500);
            world.store.set(null);
        }
        world.pass(30_000);

        assertThat(world.generation()).isEqualTo(before);
    }

    @Test
    void withoutARecordAListedInstanceThatIsSilentCostsTheFence() {
        World world = with(1);
        world.running().forEach(it -> it.reachesPlatform = false);
        world.store.set(null);
        SimulatedInstance stranger = world.start();
        stranger.side = 1;

        assertThat(world.passUntil(stranger.seat::serves)).isGreaterThan(20_000);
    }

    @Test
    void anEmptiedTableLetsNoNewcomerBeginASecondCluster() {
        World world = with(2);
        Generation before = world.generation();
        for (int offset = 0; offset < 5_000; offset += 700) {
            world.pass(offset);
            world.table.empty();
            SimulatedInstance newcomer = world.start();
            world.settle();
            newcomer.stop();
            world.settle();
        }
        assertThat(world.generation()).isEqualTo(before);
    }

    @Test
    void neitherDoesATableThatIsEmptiedAllTheTime() {
        World world = with(1);
        Generation before = world.generation();
        SimulatedInstance stranger = world.start();
        stranger.side = 1;
        for (int round = 0; round < 600; round++) {
            world.table.empty();
            world.pass(100);
        }

        assertThat(stranger.isReady()).isFalse();
        assertThat(world.generation()).isEqualTo(before);
    }

    /** A session with the default ttl outlasts two thirds of 10 s. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneOfTwoGoesOnBeforeItsSessionEndsIfTheOthersMachineIsSilent(boolean isLeader) {
        for (long seed = 1; seed <= 10; seed++) {
            World world = World.ofDatabase(seed).settledWith(2);
            world.pass(2_000 + 100 * seed);
            (isLeader ? world.leader().orElseThrow() : aFollower(world)).pause(60_000);
            world.pass(20_000);

            assertThat(world.isServing()).isTrue();
            assertThat(world.longestStallMillis).isLessThan(5_500);
            assertThat(world.losses).isZero();
        }
    }

    @Test
    void aLeaderDoesNotHandOverToVotersThatLackTheRecordToo() {
        World world = with(3);
        long term = world.store.record().term();
        world.isPlatformUp = false;
        world.pass(60_000);

        assertThat(world.leader().orElseThrow().seat.status().term()).isEqualTo(term);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aSecondCrashOfThreeTenSecondsAfterTheFirstLosesNothing(boolean firstLeads, boolean secondLeads) {
        World world = with(3);
        long epoch = world.generation().firstRevision();
        (firstLeads ? world.leader().orElseThrow() : aFollower(world)).kill();
        world.pass(10_000);

        (secondLeads ? world.leader().orElseThrow() : aFollower(world)).kill();

        assertThat(world.settle()).isLessThan(5_000);
        assertThat(world.generation().firstRevision()).isEqualTo(epoch);
    }

    /** A client may still count on what was promised under the longer fence. */
    @Test
    void aRecoveryFollowsTheFenceForAWhileAfterThatHasChanged() {
        World world = with(1);
        SimulatedInstance old = world.leader().orElseThrow();
        assertThat(world.store.record().fencesClients()).isTrue();
        world.fence = Duration.ofSeconds(5);
        world.start();
        world.settle();
        old.stop();
        world.settle();

        assertThat(world.store.record().fencesClients()).isFalse();
        world.pass(25_000);
        assertThat(world.store.record().fencesClients()).isTrue();
    }

    @Test
    void aRecoveryFollowsTheFenceInAStoredRecordOfRelease06() {
        World world = with(3);
        world.running().forEach(SimulatedInstance::kill);
        world.pass(1_000);
        world.store.set(world.store.record().text().replaceAll(" *fences_clients.*\n", ""));

        world.settledWith(1);

        assertThat(world.generation().recoveryMillis()).isEqualTo(TtlBounds.USUAL_MILLIS);
    }

    @Test
    void aGenerationWhoseRecordAFailoverHasLostDoesNotServeAgainAfterItsSuccessor() {
        World world = with(1);
        world.running().forEach(SimulatedInstance::kill);
        String lagging = world.store.record().text();
        SimulatedInstance lost = world.settledWith(1).leader().orElseThrow();
        world.lies = true;
        lost.reachesPlatform = false;
        lost.side = 1;
        world.store.set(lagging);
        SimulatedInstance next = world.start();
        world.passUntil(next::isReady);

        lost.reachesPlatform = true;
        world.pass(10_000);
        assertThat(world.running().filter(it -> it.seat.serves())).containsExactly(next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDumpOfAStoppedOrKilledClusterLetsNoNewcomerBeginASecondOne(boolean wasKilled) {
        World world = with(1);
        world.proves = true;
        world.running().forEach(wasKilled ? SimulatedInstance::kill : SimulatedInstance::stop);
        world.pass(5_000);
        String dump = world.store.record().text();
        world.settledWith(1).pass(5_000);
        Generation before = world.generation();

        world.table.empty();
        world.table.incarnation = "restored";
        world.store.set(dump);
        world.start();
        world.settle();
        assertThat(world.generation()).isEqualTo(before);
        assertThat(world.losses).as("only that of the first cluster").isOne();
    }
}
