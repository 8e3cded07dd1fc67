package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a new instance waits, and whether it knows that. */
final class StartWaitTest {
    /** The client allows 10 s between two known waits. */
    private static final long UNKNOWN_MILLIS_MAX = 5_000;

    /** Lets it wait until it serves. Returns how long that took. */
    private static long awaitKnowingly(World world, SimulatedInstance instance) {
        long begun = world.now();
        long knownAt = begun;
        while (!instance.seat.serves()) {
            knownAt = instance.waitMillis() > 0 ? world.now() : knownAt;
            assertThat(world.now() - knownAt).as(instance.waitsFor()).isLessThan(UNKNOWN_MILLIS_MAX);
            assertThat(world.now() - begun).isLessThan(Duration.ofMinutes(11).toMillis());
            world.pass(World.ROUND_MILLIS);
        }
        return world.now() - begun;
    }

    @ParameterizedTest
    @CsvSource({"5,true", "20,true", "75,true", "150,true", "600,true", "5,false", "75,false", "600,false"})
    void afterACrashItKnowsTheEndOfTheRecordedFence(int seconds, boolean hasTable) {
        World world = hasTable ? World.ofDatabase(seconds) : new World(World.Kind.RECORD, seconds);
        world.fence = Duration.ofSeconds(seconds);
        world.start();
        world.pass(seconds * 1_000L);
        world.settledWith(2).pass(2_000);
        world.running().forEach(SimulatedInstance::kill);
        world.fence = Duration.ofSeconds(5);
        SimulatedInstance next = world.start();
        world.pass(2_000);
        long announced = next.waitMillis();

        assertThat(next.waitsFor()).contains("do not answer", "This wait ends in " + (announced + 999) / 1_000 + " s");
        assertThat(announced).isGreaterThan(seconds * 1_000L - 2_500);
        assertThat(awaitKnowingly(world, next)).isBetween(announced, announced + 2_000);
        world.pass(1_000);
        assertThat(next.waitMillis()).isZero();
    }

    @Test
    void aRestartedDatabaseAddsNothingToTheFence() {
        World world = World.ofDatabase(1);
        world.fence = Duration.ofSeconds(75);
        world.settledWith(1).pass(5_000);
        world.running().forEach(SimulatedInstance::kill);
        world.table.incarnation = "restarted";

        assertThat(awaitKnowingly(world, world.start())).isBetween(75_000L, 80_000L);
    }

    @Test
    void anOutageOfTheDatabaseKeepsAKnownEnd() {
        World world = World.ofDatabase(1).settledWith(1);
        world.running().forEach(SimulatedInstance::kill);
        SimulatedInstance next = world.start();
        world.pass(3_000);
        world.isPlatformUp = false;
        world.pass(12_000);
        assertThat(next.waitMillis()).isPositive();
        world.isPlatformUp = true;

        assertThat(awaitKnowingly(world, next)).isGreaterThan(9_000);
    }

    @Test
    void aTrustedListIsKnownToo() {
        World world = new World(World.Kind.TRUSTED_LIST, 1);

        assertThat(awaitKnowingly(world, world.start())).isGreaterThan(5_000);
    }

    @Test
    void theWaitForALivingClusterOrForAProofHasNoEnd() {
        World living = World.ofDatabase(1).settledWith(1);
        SimulatedInstance stranger = living.start();
        stranger.side = 1;
        living.pass(12_000);
        assertThat(stranger.waitMillis()).isZero();
        assertThat(stranger.waitsFor()).contains("has a leader").doesNotContain("ends in");

        World unproven = World.with(World.Kind.RECORD, 1);
        unproven.proves = false;
        unproven.running().forEach(SimulatedInstance::kill);
        SimulatedInstance next = unproven.start();
        unproven.pass(5_000);
        assertThat(next.waitMillis()).isZero();
        assertThat(next.waitsFor()).contains("not proven");
    }

    @Test
    void theWaitOfAFirstStartDoesNotUseUpThePatienceForItsFirstConnection() {
        World world = World.ofDatabase(1);
        world.start();
        world.start().side = 1;

        assertThat(logOf(() -> world.pass(32_000))).doesNotContain("Waiting for cluster");
        assertThat(logOf(() -> world.pass(12_000))).contains("Waiting for cluster");
    }

    private static String logOf(Runnable work) {
        PrintStream usual = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            work.run();
        } finally {
            System.setErr(usual);
        }
        return log.toString(StandardCharsets.UTF_8);
    }
}
