package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.TestSize;
import io.whatnot.node.members.elastic.base.ClusterRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned stops, when the platform does not wait until the successors have the data. */
class LeavingTest {
    private static World withGrace(World.Kind kind, long seed, int instances, int seconds) {
        World world = new World(kind, seed);
        world.grace = Duration.ofSeconds(seconds);
        return world.settledWith(instances);
    }

    /** The successors take fewer entries than the clients write, so they catch up only if the writes wait. */
    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void noAcknowledgedWriteIsLostAtAnySurgeInAnyOrder(World.Kind kind) {
        long first = TestSize.seed("seed");
        for (long seed = first; seed < first + TestSize.of("leaving.seeds", 10, 500); seed++) {
            World world = withGrace(kind, seed, 1 + Math.floorMod(seed, 9), 45);
            List<SimulatedInstance> old = new ArrayList<>(world.running().toList());
            Collections.shuffle(old, world.random);
            world.writesPerRound = 12;
            world.delayMillisMax = world.random.nextBoolean() ? 5 : 300;
            List<SimulatedInstance> next = world.start(1 + world.random.nextInt(old.size()));
            for (SimulatedInstance slow : next) {
                slow.entriesPerRound = 10;
                slow.pause(world.random.nextInt(8_000));
            }
            for (SimulatedInstance each : old) {
                each.stop();
                world.pass(world.random.nextInt(world.random.nextBoolean() ? 1 : 1_000));
            }
            world.passUntil(() -> old.stream().allMatch(it -> it.hasEnded));
            next.forEach(it -> it.entriesPerRound = Integer.MAX_VALUE);
            world.settle();

            assertThat(world.lostWrites)
                    .as("repeat with -Dleaving.seeds=1 -Dseed=" + seed)
                    .isZero();
        }
    }

    @Test
    void aVoterKeepsItsPlaceUntilAnInstanceThatIsStartingHasTakenIt() {
        World world = withGrace(World.Kind.RECORD, 1, 3, 45);
        SimulatedInstance old = world.voters().get(2);
        world.start().pause(20_000);
        old.stop();

        world.passUntil(() -> {
            assertThat(world.membership().voters()).hasSizeGreaterThanOrEqualTo(3);
            return old.hasEnded;
        });
    }

    /** While a successor takes a leaver's place there are six voters, and a new leader does not know yet who leaves. */
    @Test
    void aNewLeaderRemovesNoVoterThatStays() {
        for (long seed = 1; seed <= 10; seed++) {
            World world = withGrace(World.Kind.RECORD, seed, 6, 45);
            SimulatedInstance leaver = world.voters().stream()
                    .filter(it -> !it.seat.serves())
                    .toList()
                    .get((int) seed % 4);
            var staying = world.running()
                    .filter(it -> it != leaver)
                    .map(it -> it.seat.id)
                    .toList();
            leaver.leave();
            world.passUntil(() -> world.membership().voters().size() == 6);
            leaver.pause(1_000);
            SimulatedInstance leader = world.leader().orElseThrow();
            assertThat(leader.seat.handOver(staying.stream()
                            .filter(id -> !id.equals(leader.seat.id))
                            .findFirst()
                            .orElseThrow()))
                    .isTrue();
            world.passUntil(() -> world.membership().voters().size() == 5);

            assertThat(world.membership().voters()).containsExactlyInAnyOrderElementsOf(staying);
        }
    }

    @Test
    void aVoterDoesNotWaitLongerThanItsGracePeriodAllows() {
        World world = withGrace(World.Kind.RECORD, 1, 3, 45);
        SimulatedInstance old = world.voters().get(2);
        world.strangers.add("10.0.9.9:7400");
        old.stop();

        assertThat(world.passUntil(() -> old.hasEnded)).isBetween(29_000L, 32_000L);
        assertThat(world.membership().voters()).hasSize(2);
    }

    @Test
    void theLastVoterWaitsForASuccessorThatHasJustCrashed() {
        World world = withGrace(World.Kind.RECORD, 1, 1, 45);
        SimulatedInstance old = world.voters().get(0);
        SimulatedInstance next = world.start();
        world.passUntil(() -> !world.membership().learners().isEmpty());
        next.kill();
        old.stop();
        world.pass(7_000);
        world.restart(next);
        world.settle();

        assertThat(world.losses).isZero();
    }

    @Test
    void nobodyWaitsForAPlainClientThatHasLeftAndIsStillListed() {
        World world = withGrace(World.Kind.RECORD, 1, 8, 45);
        SimulatedInstance client = world.running()
                .filter(it -> !world.membership().members().contains(it.seat.id))
                .findAny()
                .orElseThrow();
        world.strangers.add(client.endpoint);
        client.stop();
        world.pass(500);
        world.running().filter(it -> !it.seat.serves()).forEach(SimulatedInstance::stop);

        assertThat(world.passUntil(() -> world.running().count() == 1)).isLessThan(5_000);
    }

    @Test
    void theLastVoterUsesALongGracePeriod() {
        World world = withGrace(World.Kind.RECORD, 1, 1, 90);
        SimulatedInstance old = world.voters().get(0);
        world.start().pause(70_000);
        old.stop();
        world.settle();

        assertThat(world.losses).isZero();
    }

    @Test
    void theLastCopyStaysBeyondItsTimeWhileASuccessorIsGettingIt() {
        World world = World.ofDatabase(1).settledWith(1);
        SimulatedInstance old = world.leader().orElseThrow();
        world.writesPerRound = 100;
        world.pass(10_000);
        world.writesPerRound = 1;
        world.start().entriesPerRound = 20;
        world.pass(500);

        old.stop();

        assertThat(world.passUntil(() -> old.hasEnded)).isGreaterThan(40_000);
        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void itEndsSoonWhenThatSuccessorDies() {
        World world = World.ofDatabase(1).settledWith(1);
        SimulatedInstance old = world.leader().orElseThrow();
        SimulatedInstance next = world.start();
        next.entriesPerRound = 0;
        world.pass(500);
        old.stop();
        world.pass(30_000);
        assertThat(old.hasEnded).isFalse();

        next.kill();

        assertThat(world.passUntil(() -> old.hasEnded)).isLessThan(16_000);
    }

    @Test
    void aGracePeriodOfOneSecondLosesNoWriteIfASuccessorIsReady() {
        World world = withGrace(World.Kind.RECORD, 1, 3, 1);
        List<SimulatedInstance> old = world.running().toList();
        SimulatedInstance next = world.start();
        world.passUntil(next::isReady);
        old.forEach(SimulatedInstance::stop);
        world.settle();

        assertThat(world.lostWrites).isZero();
    }

    @Test
    void aSuccessorThatWasSilentForAWhileKeepsWhatItHasCopied() {
        World world = withGrace(World.Kind.RECORD, 1, 2, 45);
        SimulatedInstance old = world.leader().orElseThrow();
        SimulatedInstance next =
                world.running().filter(it -> it != old).findAny().orElseThrow();
        SimulatedInstance third = world.start();
        world.settle();
        var id = next.seat.id;
        next.pause(6_000);
        world.pass(2_000); // or the leader would count on its vote, and lose the lead
        third.leave();
        world.passUntil(() -> world.isServing() && !world.membership().members().contains(id));
        world.passUntil(() -> world.membership().voters().contains(next.seat.id));

        assertThat(next.seat.id).isEqualTo(id);
    }

    /** Its old copy has sessions that are closed by now, for which the next instance would wait. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaverThatHasMissedItsRemovalDoesNotBeginTheEndedClusterAgain(boolean hasFence) {
        World world = hasFence ? World.ofDatabase(1).settledWith(3) : withGrace(World.Kind.RECORD, 1, 3, 45);
        world.hasHolders = false;
        SimulatedInstance slow =
                world.running().filter(it -> !it.seat.serves()).findFirst().orElseThrow();
        var id = slow.seat.id;
        slow.stop();
        world.passUntil(() -> !world.membership().voters().contains(id));
        slow.pause(15_000);
        world.running().filter(it -> it != slow).forEach(SimulatedInstance::stop);
        world.passUntil(() -> world.running().count() == 1);
        ClusterRecord ended = world.store.record();
        assertThat(ended.voters()).isEmpty();

        world.passUntil(() -> slow.hasEnded);

        assertThat(world.store.record()).isEqualTo(ended);
    }

    @Test
    void theLastVoterServesUntilTheOthersHaveFinishedTheirWork() {
        World world = withGrace(World.Kind.RECORD, 1, 3, 45);
        SimulatedInstance idle = world.leader().orElseThrow();
        List<SimulatedInstance> busy = world.running().filter(it -> it != idle).toList();
        busy.forEach(SimulatedInstance::openSession);
        busy.forEach(SimulatedInstance::leave);
        world.pass(500);
        idle.stop();
        world.pass(25_000);
        assertThat(world.leader()).contains(idle);

        world.sessions.clear();
        busy.forEach(SimulatedInstance::stop);
        assertThat(world.passUntil(() -> world.running().count() == 0)).isLessThan(2_000);
    }
}
