package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Room;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an instance tells its application, and what it does on the application's bad days. */
class GuestTest {
    static final Room STRAINED = new Room(Long.MAX_VALUE, 10 << 20, "its heap is 95 % full");

    private static SimulatedInstance voter(World world, boolean leads) {
        return world.voters().stream()
                .filter(it -> it.seat.serves() == leads)
                .findFirst()
                .orElseThrow();
    }

    // ---- readiness

    @Test
    void anInstanceIsReadyWhenItVotesAndStaysSoInAnOutage() {
        World world = World.with(World.Kind.RECORD, 2);
        world.pass(10_000);
        SimulatedInstance next = world.start();
        next.entriesPerRound = 3;
        world.pass(2_000);
        assertThat(next.condition().unready()).contains("it is copying the data, and has");

        world.passUntil(next::isReady);
        assertThat(world.voters()).contains(next);
        assertThat(next.condition().copies()).isEqualTo(3);

        next.side = 1;
        world.pass(20_000);
        assertThat(next.isReady()).isTrue();
        assertThat(next.condition().copies()).isOne();
        assertThat(next.condition().damage()).isEmpty();
    }

    @Test
    void aPlainClientOfAFullClusterIsReadyUnlessItCouldNeverTakeTheData() {
        World world = World.with(World.Kind.RECORD, 7);
        SimulatedInstance fit = world.start();
        SimulatedInstance old = world.start("the shop", 11);
        SimulatedInstance small = world.start();
        small.room = new Room(1 << 10, Long.MAX_VALUE, "");
        world.pass(5_000);

        assertThat(fit.isReady()).isTrue();
        assertThat(fit.condition().copies()).isEqualTo(7);
        assertThat(old.condition().unready()).contains("feature level 12", "Run a newer version");
        assertThat(small.condition().unready()).contains("the data takes 1024 KiB", "-Xmx");
    }

    @Test
    void aStateThatHasGoneBeyondItsLimitStillFitsIntoAnEqualHeap() {
        World world = World.with(World.Kind.RECORD, 2);
        SimulatedInstance next = world.start();
        next.room = new Room(world.stateBytes - 1, Long.MAX_VALUE, "");
        world.pass(5_000);
        assertThat(next.isReady()).as("the others have more heap").isFalse();

        world.hasRoom = false;
        world.pass(5_000);

        assertThat(next.isReady()).isTrue();
        assertThat(next.condition().copies()).isEqualTo(3);
    }

    @Test
    void anInstanceWithoutAClusterSaysWhy() {
        World world = new World(World.Kind.LIST, 1);
        SimulatedInstance first = world.start();
        world.pass(3_000);

        assertThat(first.condition().unready()).contains("it has no cluster yet", "whatnot found");
    }

    @Test
    void aCrashShowsInTheNumberOfCopies() {
        World world = World.with(World.Kind.LIST, 3);
        voter(world, false).kill();
        world.pass(5_000);

        assertThat(world.running()).allMatch(it -> it.condition().copies() == 2);
    }

    // ---- proven deaths

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProvenDeathEndsTheSessionWithinThreeSeconds(boolean leads) {
        World world = World.with(World.Kind.RECORD, 3);
        world.running().forEach(SimulatedInstance::openSession);
        world.pass(1_200);
        SimulatedInstance dead = voter(world, leads);
        dead.kill();

        assertThat(world.passUntil(() -> !world.sessions.contains(dead.session)))
                .isLessThan(3_000);
        assertThat(world.sessions).hasSize(2);
    }

    @Test
    void neitherSilenceNorATrustedListEndsASession() {
        for (World.Kind kind : List.of(World.Kind.RECORD, World.Kind.TRUSTED_LIST)) {
            World world = World.with(kind, 4);
            world.proves = false;
            world.running().forEach(SimulatedInstance::openSession);
            world.pass(1_200);
            voter(world, false).kill();
            world.pass(20_000);

            assertThat(world.sessions).hasSize(4);
        }
    }

    // ---- the host's resources

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStrainedVoterGivesItsCopyToAnother(boolean leads) {
        World world = World.with(World.Kind.RECORD, 8);
        SimulatedInstance strained = voter(world, leads);
        strained.room = STRAINED;
        world.pass(15_000);

        assertThat(world.membership().voters()).hasSize(5);
        assertThat(world.membership().learners()).hasSize(2);
        assertThat(world.membership().members()).extracting(MemberId::endpoint).doesNotContain(strained.endpoint);
        assertThat(world.losses).isZero();
    }

    @Test
    void aStrainedLeaderKeepsItsCopyIfNobodyCanTakeItButNotTheLead() {
        World world = World.with(World.Kind.RECORD, 3);
        var before = world.membership();
        SimulatedInstance strained = voter(world, true);
        strained.room = STRAINED;
        world.pass(15_000);

        assertThat(world.membership()).isEqualTo(before);
        assertThat(world.leader().orElseThrow()).isNotSameAs(strained);
    }

    @Test
    void instancesThatAreAllStrainedStillFormACluster() {
        World world = new World(World.Kind.RECORD, 1);
        world.start(3).forEach(it -> it.room = STRAINED);
        world.pass(20_000);

        assertThat(world.voters()).hasSize(3).allMatch(SimulatedInstance::isReady);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatAnOutOfMemoryErrorHasStoppedIsReplaced(boolean leads) {
        World world = World.with(World.Kind.RECORD, 3);
        SimulatedInstance hit = voter(world, leads);
        MemberId before = hit.seat.id;
        hit.seat.appliesNothing = true;
        hit.exhaustions++;

        assertThat(world.passUntil(() -> !hit.seat.id.equals(before))).isLessThan(10_000);
        world.settle();
        assertThat(hit.condition().damage()).isEmpty();
        assertThat(world.losses).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void theDataOutlivesAnErrorThatStopsAllNodesAtOnce(int instances) {
        World world = World.with(World.Kind.RECORD, instances);
        List<MemberId> before = world.running().map(it -> it.seat.id).toList();
        var generation = world.generation();
        world.running().forEach(it -> {
            it.seat.appliesNothing = true;
            it.exhaustions++;
        });
        world.passUntil(() -> !world.generation().equals(generation));
        world.settle();

        assertThat(world.losses).isZero();
        assertThat(world.running().filter(it -> before.contains(it.seat.id))).hasSize(1);
    }

    @Test
    void aLeaderThatLacksTheMemoryToCloseItsSeatClosesItLater() {
        World world = World.with(World.Kind.RECORD, 3);
        SimulatedInstance hit = voter(world, true);
        SimulatedSeat old = hit.seat;
        old.lacksMemoryToClose = true;
        old.owner.failed("its heap is full");
        assertThatThrownBy(() -> world.pass(1_000)).hasMessage("of a test");

        world.pass(10_000);
        assertThat(old.serves()).isFalse();
        assertThat(hit.seat.id).isNotEqualTo(old.id);
        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void onlyAnInstanceThatStaysBrokenAfterAFullHeapAsksForARestart() {
        World world = World.with(World.Kind.RECORD, 3);
        world.running().forEach(it -> it.isCutOff = true);
        SimulatedInstance hit = voter(world, false);
        hit.exhaustions++;
        world.pass(100_000);

        assertThat(world.running().filter(it -> !it.condition().damage().isEmpty()))
                .containsExactly(hit);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoopThatHangsAfterAFullHeapSilencesItsSeatAndAsksForARestartUntilItGoesOn(boolean hasNoticed) {
        World world = World.with(World.Kind.RECORD, 1);
        SimulatedInstance hit = voter(world, true);
        hit.exhaustions++;
        world.pass(hasNoticed ? 30_000 : 0);
        hit.pause(200_000);

        assertThat(world.passUntil(hit.seat.owner::hangs)).isBetween(9_000L, 12_000L);
        assertThat(hit.condition().damage()).isEmpty();
        world.pass(51_000);
        assertThat(hit.condition().damage()).contains("has hung for 60 s. Restart it");
        world.pass(120_000);
        assertThat(hit.condition().damage()).isNotEmpty();

        world.pass(30_000);
        assertThat(hit.seat.owner.hangs()).isFalse();
        assertThat(hit.condition().damage()).isEmpty();
        assertThat(world.losses).isZero();
    }

    @Test
    void aFullHeapLongAgoExplainsNoPause() {
        World world = World.with(World.Kind.RECORD, 1);
        SimulatedInstance hit = voter(world, true);
        hit.exhaustions++;
        world.pass(70_000);
        hit.pause(200_000);
        world.pass(100_000);

        assertThat(hit.seat.owner.hangs()).isFalse();
        assertThat(hit.condition().damage()).isEmpty();
    }

    @Test
    void aVoterThatLacksTheMemoryToStopItsReplicaStopsItLater() {
        World world = World.with(World.Kind.RECORD, 3);
        SimulatedInstance hit = voter(world, false);
        MemberId before = hit.seat.id;
        hit.seat.lacksMemoryToSeal = true;
        hit.exhaustions++;
        assertThatThrownBy(() -> world.pass(3_000)).hasMessage("of a test");

        world.pass(10_000);
        assertThat(hit.seat.id).isNotEqualTo(before);
    }

    // ---- starts and advice

    @Test
    void aListedInstanceThatKeepsCrashingDoesNotPreventAFounding() {
        World world = new World(World.Kind.TRUSTED_LIST, 1);
        world.strangers.add("10.0.0.0:7400");
        world.start(3);

        assertThat(world.settle()).isLessThan(20_000);
    }

    @Test
    void halfOfTheListThatRefusesDoesPreventIt() {
        World world = new World(World.Kind.TRUSTED_LIST, 1);
        world.strangers.addAll(List.of("10.0.9.1:7400", "10.0.9.2:7400"));
        world.start(2);
        world.pass(60_000);

        assertThat(world.leader()).isEmpty();
    }

    @Test
    void adviceThatCanCauseTwoClustersComesAfterAMinute() {
        World world = World.with(World.Kind.RECORD, 3);
        world.proves = false;
        world.voters().subList(0, 2).forEach(SimulatedInstance::kill);
        SimulatedInstance survivor = world.running().findAny().orElseThrow();

        world.pass(50_000);
        assertThat(survivor.waitsFor()).contains("no majority").doesNotContain("delete", "whatnot found");
        world.pass(15_000);
        assertThat(survivor.waitsFor()).contains("delete its machine", "whatnot found");
    }
}
