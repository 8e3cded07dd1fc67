package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.state.rules.TtlBounds;
import org.junit.jupiter.api.Test;

/** Instances of a database die on a machine that can prove it. */
final class ProvenCrashTest {

    private final World world = World.ofDatabase(1);
    private final SimulatedInstance first;

    ProvenCrashTest() {
        world.proves = true;
        world.hasHolders = false;
        first = world.settledWith(1).leader().orElseThrow();
    }

    /** Returns the time of the recovery. */
    private long killAllAndStartOne() {
        world.running().forEach(SimulatedInstance::kill);
        world.start();
        assertThat(world.settle()).isLessThan(2_000);
        return world.store.record().generation().recoveryMillis();
    }

    @Test
    void theOnlyInstanceNeedsNeitherTheFenceNorARecovery() {
        first.openSession();
        world.pass(100);
        assertThat(first.seat.owner.admits(first.session)).isTrue();

        assertThat(killAllAndStartOne()).isZero();
    }

    @Test
    void anotherClientGetsASessionOnlyWhenTheRecordKnowsOfIt() {
        world.isPlatformUp = false;
        assertThat(first.seat.owner.admits(World.VISITOR)).isFalse();
        world.pass(3_000);
        assertThat(first.seat.owner.admits(World.VISITOR)).isFalse();
        world.isPlatformUp = true;
        world.passUntil(() -> first.seat.owner.admits(World.VISITOR));

        assertThat(killAllAndStartOne()).isEqualTo(TtlBounds.USUAL_MILLIS);
    }

    @Test
    void aCrashDuringARecoveryDoesNotShortenIt() {
        world.start();
        world.settle();
        assertThat(killAllAndStartOne()).isEqualTo(TtlBounds.USUAL_MILLIS);
        world.pass(10_000);
        assertThat(killAllAndStartOne()).isEqualTo(TtlBounds.USUAL_MILLIS);

        world.pass(25_000);
        assertThat(killAllAndStartOne()).isZero();
    }

    @Test
    void anEqualAddressIsNoProof() {
        world.proves = false;
        world.restart(first);
        assertThat(world.settle()).isGreaterThan(20_000);
    }
}
