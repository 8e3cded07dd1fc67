package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.seat.Generation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The database goes back in time. The {@link World} fails a test if a lock can have two holders. */
final class LostRowsTest {
    private final World world = World.ofDatabase(1);

    private SimulatedInstance stranger() {
        SimulatedInstance stranger = world.start();
        stranger.side = 1;
        return stranger;
    }

    /** Returns the version of a record whose cluster has ended. The next cluster runs. */
    private long earlierCluster(boolean wasKilled) {
        world.proves = true;
        world.hasHolders = false;
        world.settledWith(1).pass(5_000);
        world.running().forEach(wasKilled ? SimulatedInstance::kill : SimulatedInstance::stop);
        world.pass(5_000);
        long version = world.store.version();
        world.settledWith(1);
        world.hasHolders = true;
        world.pass(5_000);
        return version;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyThatHasMissedTheLastStartCostsTheFence(boolean wasKilled) {
        long lagging = earlierCluster(wasKilled);
        world.running().forEach(it -> it.reachesPlatform = false);
        world.table.failOver(lagging);

        assertThat(world.passUntil(stranger()::isReady)).isBetween(20_000L, 22_000L);
        world.pass(1_000);
        assertThat(world.generation().recoveryMillis()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsThatAreLoadedIntoTheLivingTableBeginNoSecondCluster(boolean wasKilled) {
        world.proves = true;
        world.hasHolders = false;
        world.settledWith(1).pass(5_000);
        world.running().forEach(wasKilled ? SimulatedInstance::kill : SimulatedInstance::stop);
        world.pass(5_000);
        String dump = world.store.record().text() + "# " + world.table.incarnation;
        world.settledWith(1).pass(5_000);
        Generation before = world.generation();

        world.table.empty();
        world.store.set(dump);
        stranger();
        world.pass(60_000);

        assertThat(world.generation()).isEqualTo(before);
    }

    @Test
    void aLeaderWhoseFenceHasClosedWaitsForATakeoverThatTheFailoverHasLost() {
        SimulatedInstance old = world.settledWith(1).leader().orElseThrow();
        world.goesBack = true;
        old.reachesPlatform = false;
        world.pass(1_000);
        long lagging = world.store.version();
        SimulatedInstance next = stranger();
        world.passUntil(next::isReady);
        world.pass(2_000);

        next.reachesPlatform = false;
        world.table.failOver(lagging);
        old.reachesPlatform = true;
        world.pass(18_000);

        assertThat(old.condition().pause()).contains("pauses for another", "failover");
        assertThat(world.passUntil(() -> old.condition().pause().isEmpty())).isBetween(2_000L, 6_000L);
    }

    /** The first of the lost takeovers has skipped epochs itself. */
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 3", "10, 2", "600, 1"})
    void tokensGrowAlthoughASecondFailoverLosesTheTakeoversAfterTheFirst(int outageSeconds, int takeovers) {
        world.goesBack = true;
        world.settledWith(1).pass(2_000);
        long lagging = world.store.version();
        world.running().forEach(SimulatedInstance::kill);
        world.pass(outageSeconds * 1_000L);
        world.table.failOver(lagging);
        for (int i = 0; i < takeovers; i++) {
            world.running().forEach(SimulatedInstance::kill);
            world.passUntil(world.start()::isReady);
        }
        long lost = world.generation().firstRevision();

        world.running().forEach(SimulatedInstance::kill);
        world.table.failOver(lagging);
        world.passUntil(world.start()::isReady);

        assertThat(world.generation().firstRevision()).isGreaterThan(lost + (1L << 32));
    }

    @Test
    void halfOfTheVotersDoNotTakeOverTwice() {
        world.settledWith(2).pass(2_000);
        List<SimulatedInstance> both = world.running().toList();
        both.get(0).reachesPlatform = false;
        both.get(0).side = 1;
        world.pass(500);
        long lagging = world.store.version();
        world.pass(6_000);
        assertThat(both.get(1).seat.serves()).isTrue();

        both.get(1).reachesPlatform = false;
        world.table.failOver(lagging);
        both.get(0).reachesPlatform = true;

        assertThat(world.passUntil(both.get(0).seat::serves)).isGreaterThan(20_000);
    }

    @Test
    void aFailoverWithinTheFenceCostsNoPause() {
        world.settledWith(3).pass(2_000);
        long lagging = world.store.version();
        world.pass(9_000);
        world.isPlatformUp = false;
        world.pass(12_000);
        world.table.failOver(lagging);
        world.isPlatformUp = true;

        world.pass(30_000);

        assertThat(world.longestStallMillis).isLessThan(500);
        assertThat(world.store.record().isDoubted()).isFalse();
    }

    /** Instances come, crash and lose their network or the database, which fails over to any earlier state. */
    @Test
    void noTwoGenerationsHaveHoldersAtOnce() {
        for (long seed = 1; seed <= (System.getProperty("tests.full") == null ? 40 : 2_000); seed++) {
            World random = World.ofDatabase(seed).settledWith(1 + (int) (seed % 4));
            random.goesBack = true;
            for (int step = 0; step < 30; step++) {
                List<SimulatedInstance> all = random.running().toList();
                SimulatedInstance one = all.isEmpty() ? random.start() : all.get(random.random.nextInt(all.size()));
                switch (random.random.nextInt(8)) {
                    case 0 -> random.start().side = random.random.nextInt(2);
                    case 1 -> one.kill();
                    case 2 -> one.stop();
                    case 3 -> one.side = 1 - one.side;
                    case 4 -> one.reachesPlatform = !one.reachesPlatform;
                    case 5 -> all.forEach(it -> it.reachesPlatform = it.side == one.side);
                    default -> random.table.failOver(Math.max(0, random.store.version() - random.random.nextInt(12)));
                }
                random.pass(random.random.nextInt(3) == 0 ? 24_000 : 100L * random.random.nextInt(60));
            }
            random.running().forEach(it -> it.side = 0);
            random.running().forEach(it -> it.reachesPlatform = true);
            random.start();
            random.passUntil(random::isServing);
        }
    }
}
