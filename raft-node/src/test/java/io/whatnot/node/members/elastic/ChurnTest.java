package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.TestSize;
import io.whatnot.node.members.elastic.seat.Room;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random scaling, crashes, pauses, partitions, slow and strained hosts, and failures of the platform. The {@link World} checks that one generation
 * commits at a time, that each loss begins an epoch, and that no living process loses its session. Afterwards the cluster must be whole again.
 */
class ChurnTest {
    private static final int FAULTS = 25;

    @ParameterizedTest
    @EnumSource(names = {"RECORD", "TRUSTED_LIST"})
    void neverTwoClustersAndNoSilentLoss(World.Kind kind) {
        runAll(seed -> new World(kind, seed));
    }

    @Test
    void aLeaderThatWasReplacedInTheLastPartitionStepsDown() {
        run(new World(World.Kind.TRUSTED_LIST, 15881643403971L));
    }

    @Test
    void theFenceNeedsNoProofs() {
        runAll(World::ofDatabase);
    }

    /** Each instance draws its own fence, or none. */
    @Test
    void instancesMayDifferInTheirFences() {
        runAll(seed -> {
            World world = new World(World.Kind.RECORD, seed);
            drawFences(world);
            return world;
        });
    }

    private static void drawFences(World world) {
        world.fence = world.random.nextInt(5) == 0 ? null : Duration.ofSeconds(5L + world.random.nextInt(25));
        world.clock.schedule(700, () -> drawFences(world));
    }

    private static void runAll(LongFunction<World> worlds) {
        long first = TestSize.seed("seed");
        for (long seed = first; seed < first + TestSize.of("churn.seeds", 3, 500); seed++) {
            try {
                run(worlds.apply(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("repeat with -Dchurn.seeds=1 -Dseed=" + seed, e);
            }
        }
    }

    private static void run(World world) {
        world.start(1 + world.random.nextInt(5));
        for (int i = 0; i < FAULTS; i++) {
            disturb(world, world.random);
            world.pass(world.random.nextInt(world.random.nextBoolean() ? 1_000 : 12_000));
        }
        world.running().forEach(it -> {
            it.side = 0;
            it.reachesPlatform = true;
            it.room = Room.AMPLE;
            it.entriesPerRound = Integer.MAX_VALUE;
        });
        world.isPlatformUp = true;
        world.proves = true;
        world.store.isFlaky = false;
        world.delayMillisMax = 5;
        world.start();
        world.pass(World.ROUND_MILLIS); // a leader that was cut off needs one heartbeat to learn of the next term
        world.settle();
        assertThat(world.running().filter(it -> it.seat.serves())).hasSize(1);
    }

    private static void disturb(World world, Random random) {
        List<SimulatedInstance> some = new ArrayList<>(world.running().toList());
        Collections.shuffle(some, random);
        some = some.subList(0, Math.min(some.size(), 1 + random.nextInt(random.nextBoolean() ? 1 : 5)));
        switch (random.nextInt(17)) {
            case 0, 1, 2 ->
                world.start(world.running().count() < 8 ? 1 + random.nextInt(3) : 0)
                        .forEach(it -> it.side = random.nextInt(8) == 0 ? 1 : 0);
            case 3 -> some.forEach(SimulatedInstance::stop);
            case 4 -> some.forEach(SimulatedInstance::kill);
            case 5 -> some.forEach(world::restart);
            case 6 -> some.forEach(it -> it.pause(random.nextInt(random.nextBoolean() ? 5_000 : 60_000)));
            case 7 -> some.forEach(it -> it.side = 1);
            case 8, 9 -> world.running().forEach(it -> it.side = 0);
            case 10 -> world.delayMillisMax = random.nextInt(3) == 0 ? 700 : 5;
            case 11 -> some.forEach(it -> it.entriesPerRound = random.nextBoolean() ? 3 : Integer.MAX_VALUE);
            case 12 -> some.forEach(it -> it.room = random.nextBoolean() ? GuestTest.STRAINED : Room.AMPLE);
            case 13 -> some.forEach(SimulatedInstance::openSession);
            case 14, 15 -> some.forEach(it -> it.reachesPlatform = it.side != 0 || !it.reachesPlatform);
            default -> {
                world.isPlatformUp = random.nextInt(4) != 0;
                world.proves = random.nextInt(4) != 0;
                world.store.isFlaky = random.nextBoolean();
            }
        }
    }
}
