package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.members.elastic.seat.Generation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only instances of the same table form a cluster. */
final class CopiedTableTest {
    private final World world = World.ofDatabase(1).settledWith(3);
    private final List<SimulatedInstance> production = world.running().toList();
    private final Generation before = world.generation();

    private List<SimulatedInstance> startOnCopy(int count) {
        world.table = world.table.copy(world);
        return world.start(count);
    }

    private void assertProductionIsUntouched() {
        assertThat(world.generation()).isEqualTo(before);
        assertThat(world.isServing()).isTrue();
        assertThat(production)
                .allSatisfy(it ->
                        assertThat(it.seat.status().membership().members()).hasSize(3));
    }

    @Test
    void aCopyBeginsItsOwnCluster() {
        List<SimulatedInstance> staging = startOnCopy(3);
        world.pass(5_000);
        assertThat(staging.get(0).waitsFor()).contains("uses another database");

        world.pass(60_000);
        assertProductionIsUntouched();
        assertThat(staging).allMatch(SimulatedInstance::isReady);
        assertThat(world.table.store.record().generation().clusterId()).isNotEqualTo(before.clusterId());
        assertThat(world.table.rows)
                .containsOnlyKeys(staging.stream().map(it -> it.endpoint).toList());
    }

    @Test
    void aCopyDoesNotTakeOverInstancesThatHaveNoLeader() {
        SimulatedInstance staging = startOnCopy(1).get(0);
        world.pass(15_000);
        production.subList(0, 2).forEach(SimulatedInstance::kill);

        world.passUntil(staging::isReady);
        assertThat(staging.seat.status().membership().voters()).containsExactly(staging.seat.id);
        world.passUntil(() -> production.get(2).seat.serves());
        assertThat(world.lostWrites).isZero();
    }

    @Test
    void aClusterThatCannotCheckAdmitsNobodyAndIsNotReplaced() {
        production.forEach(it -> it.reachesPlatform = false);
        SimulatedInstance newcomer = world.start();
        world.pass(90_000);
        assertThat(newcomer.waitsFor()).contains("has the cluster's data", "check that it reaches its database");

        production.forEach(it -> it.reachesPlatform = true);
        world.settle();
        assertThat(world.generation()).isEqualTo(before);
    }
}
