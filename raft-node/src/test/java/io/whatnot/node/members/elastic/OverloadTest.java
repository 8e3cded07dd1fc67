package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.TestSize;
import io.whatnot.node.members.elastic.seat.MemberId;
import io.whatnot.node.members.elastic.seat.Membership;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers between instances are slow. That must cause no more work, and cost no data. */
final class OverloadTest {
    private static final long SLOW_MILLIS = 1_500;

    private static World with(int instances, boolean hasDatabase, long seed) {
        World world =
                (hasDatabase ? World.ofDatabase(seed) : new World(World.Kind.RECORD, seed)).settledWith(instances);
        world.pass(10_000);
        return world;
    }

    /** For each instance, and during so many elections. */
    private record Work(double messages, double connections, double platformCalls, int elections) {
        /** The number of elections is left to chance. Each may cost every instance a message, and every other one a connection and a call. */
        Work besidesElections() {
            return new Work(messages - elections, connections - elections / 2.0, platformCalls - elections / 2.0, 0);
        }
    }

    /** The leader stops, the next one crashes, and then all members stop together. */
    private static Work scaleDown(int instances, boolean hasDatabase, long answerMillis, long seed) {
        World world = with(instances, hasDatabase, seed);
        world.answerMillis = answerMillis;
        world.messages = 0;
        world.elections = 0;
        world.platformCalls = 0;
        world.connections.clear();

        world.leader().orElseThrow().stop();
        world.pass(20_000);
        world.leader().orElseThrow().kill();
        world.pass(30_000);
        Set<MemberId> members = world.membership().members();
        world.running().filter(it -> members.contains(it.seat.id)).forEach(SimulatedInstance::stop);
        world.pass(30_000);

        assertThat(world.isServing()).as("serves, seed %d", seed).isTrue();
        assertThat(world.losses).as("losses, seed %d", seed).isZero();
        return new Work(
                (double) world.messages / instances,
                (double) world.connections.size() / instances,
                (double) world.platformCalls / instances,
                world.elections);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workGrowsLinearlyAndTheDataSurvives(boolean hasDatabase, TestInfo test) {
        Seeds.of(test).run(TestSize.of("overload.seeds", 1, 12), (seed, steps) -> {
            Work few = scaleDown(10, hasDatabase, SLOW_MILLIS, seed);
            Work many = scaleDown(100, hasDatabase, SLOW_MILLIS, seed).besidesElections();
            Work quick = scaleDown(100, hasDatabase, 0, seed);

            assertThat(many.messages).isLessThan(1.5 * few.messages).isLessThan(quick.messages);
            assertThat(many.connections).as("the members of two configurations").isLessThan(14);
            assertThat(many.platformCalls).isLessThan(1.5 * few.platformCalls);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void theDataSurvivesAScaleDownToOnePlainClient(int instances) {
        for (long seed = 1; seed <= 5; seed++) {
            World world = with(instances, seed % 2 == 0, seed);
            Set<MemberId> members = world.membership().members();
            SimulatedInstance last = world.running()
                    .filter(it -> !members.contains(it.seat.id))
                    .findAny()
                    .orElseThrow();
            world.answerMillis = SLOW_MILLIS;

            world.running().filter(it -> it != last).forEach(SimulatedInstance::stop);
            world.settle();
            assertThat(world.losses).as("seed %d", seed).isZero();
        }
    }

    @Test
    void aVoterThatAcknowledgesEntriesKeepsItsPlaceWhileItsCheckInsAreLate() {
        World world = with(7, true, 1);
        Membership before = world.membership();
        world.voters().stream().filter(it -> !it.seat.serves()).findAny().orElseThrow().isMute = true;

        world.pass(15_000);
        assertThat(world.membership()).isEqualTo(before);
    }

    @Test
    void aSurvivorThatIsLateJustWhenTheFenceEndsKeepsTheData() {
        World world = with(3, true, 1);
        List<SimulatedInstance> voters = world.voters();
        voters.subList(0, 2).forEach(SimulatedInstance::kill);
        world.start();
        world.pass(18_000);

        voters.get(2).pause(9_000);
        world.settle();
        assertThat(world.lostWrites).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000})
    void theLastVoterWaitsForAStartingInstanceWhileTheListFails(int afterMillis) {
        World world = with(1, false, 1);
        SimulatedInstance last = world.leader().orElseThrow();
        world.start().pause(8_000);
        last.stop();
        world.pass(afterMillis);
        world.isPlatformUp = false;
        world.pass(1_500);
        world.isPlatformUp = true;

        world.settle();
        assertThat(world.losses).isZero();
    }

    @Test
    void aLearnerThatIsLateJustWhenTheFenceEndsKeepsTheData() {
        World world = with(6, true, 1);
        world.voters().forEach(SimulatedInstance::kill);
        SimulatedInstance learner = world.running().findAny().orElseThrow();
        world.start();
        world.pass(18_000);

        learner.pause(9_000);
        world.settle();
        assertThat(world.lostWrites).isZero();
    }

    @Test
    void theSurvivorOfVerySlowAnswersDoesNotWaitForTheSilentForEver() {
        World world = with(3, true, 1);
        SimulatedInstance survivor = world.voters().stream()
                .filter(it -> !it.seat.serves())
                .findAny()
                .orElseThrow();
        for (long millis : List.of(2_800, 5_000)) {
            world.answerMillis = millis;
            world.pass(12_000);
        }
        world.running().filter(it -> it != survivor).forEach(it -> it.pause(600_000));

        assertThat(world.passUntil(survivor.seat::serves)).isLessThan(35_000);
    }
}
