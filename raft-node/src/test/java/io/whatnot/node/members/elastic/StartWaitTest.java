package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.elastic.seat.Generation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        world.settledWith(3).pass(2_000);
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
    void aRestartedDatabaseAndTheFenceAreKnownOneAfterTheOther() {
        World world = World.ofDatabase(1);
        world.fence = Duration.ofSeconds(75);
        world.settledWith(1).pass(5_000);
        world.running().forEach(SimulatedInstance::kill);
        world.table.incarnation = "restarted";

        assertThat(awaitKnowingly(world, world.start())).isGreaterThan(75_000);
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

        assertThat(logOf(() -> world.pass(20_000))).doesNotContain("Waiting for cluster");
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

    // ---- the option to always await the fence

    private static World world(boolean alwaysAwaitsFence) {
        World world = World.ofDatabase(1);
        world.alwaysAwaitsFence = alwaysAwaitsFence;
        world.lies = !alwaysAwaitsFence; // otherwise the world fails at the second holder
        return world;
    }

    /** Whether the newcomer grants locks while the old leader serves, or while its clients count on their leases. */
    private static boolean hasTwoHolders(World world, SimulatedInstance old, SimulatedInstance newcomer) {
        long oldServedAt = world.now();
        for (int round = 0; round < 600; round++) {
            world.pass(World.ROUND_MILLIS);
            if (old.seat.serves() && old.seat.owner.whyFenced().isEmpty()) {
                oldServedAt = world.now();
            }
            if (newcomer.seat.serves()) {
                long recoveryMillis = world.store.record().generation().recoveryMillis();
                return world.now() + recoveryMillis < oldServedAt + TtlBounds.USUAL_MILLIS;
            }
        }
        return false;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostRecordThatNoVoterRewritesGivesTwoHoldersOnlyWithoutIt(boolean alwaysAwaitsFence) {
        World world = world(alwaysAwaitsFence).settledWith(1);
        SimulatedInstance old = world.leader().orElseThrow();
        old.reachesPlatform = false;
        world.table.empty();
        SimulatedInstance newcomer = world.start();

        assertThat(hasTwoHolders(world, old, newcomer)).isEqualTo(!alwaysAwaitsFence);
        assertThat(newcomer.seat.serves()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void oldRowsInALiveTableGiveTwoHoldersOnlyWithoutIt(boolean alwaysAwaitsFence, boolean wasKilled) {
        World world = world(alwaysAwaitsFence);
        world.proves = true;
        world.hasHolders = false;
        world.settledWith(1).pass(5_000);
        world.running().forEach(wasKilled ? SimulatedInstance::kill : SimulatedInstance::stop);
        world.pass(5_000);
        String dump = world.store.record().text();
        world.settledWith(1).pass(5_000);
        SimulatedInstance old = world.leader().orElseThrow();
        long version = world.store.version();
        world.passUntil(() -> world.store.version() != version);
        world.table.empty();
        world.store.set(dump);

        assertThat(hasTwoHolders(world, old, world.start())).isEqualTo(!alwaysAwaitsFence);
    }

    @Test
    void withItEachFirstInstanceAwaitsTheFenceAndARecoveryButNoOtherDoes() {
        World world = world(true);
        world.hasHolders = false;
        for (int start = 0; start < 2; start++) {
            world.running().forEach(SimulatedInstance::stop);
            world.pass(5_000);
            assertThat(awaitKnowingly(world, world.start())).isBetween(20_000L, 22_000L);
            world.settle();
            assertThat(world.generation().recoveryMillis()).isEqualTo(TtlBounds.USUAL_MILLIS);
        }
        Generation before = world.generation();
        world.start();
        assertThat(world.settle()).isLessThan(8_000);
        world.leader().orElseThrow().kill();
        assertThat(world.settle()).isLessThan(6_000);
        assertThat(world.generation().firstRevision()).isEqualTo(before.firstRevision());
    }
}
