package io.whatnot.node.members.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The list that the instances keep themselves has those that run, and no others. */
final class SweeperTest {
    private final World world = World.ofDatabase(1).settledWith(9);

    private SimulatedInstance aPlainClient() {
        return world.running()
                .filter(it -> !world.membership().members().contains(it.seat.id))
                .findAny()
                .orElseThrow();
    }

    @Test
    void anInstanceThatWasTakenForDeadIsListedAgainWhenItChecksIn() {
        SimulatedInstance slow = aPlainClient();
        slow.pause(35_000);
        world.pass(34_000);
        assertThat(world.directory).doesNotContain(slow.endpoint);

        world.pass(3_000);
        assertThat(world.directory).hasSize(9).contains(slow.endpoint);
    }

    @Test
    void aListThatWasEmptiedIsWholeAgainAfterTheNextSweep() {
        world.directory.clear();
        world.pass(13_000);

        assertThat(world.directory).hasSize(9);
    }

    @Test
    void theLeaderTakesCrashedInstancesOffTheListAndOneThatWasOnlyCutOffReturns() {
        List<SimulatedInstance> others =
                world.running().filter(it -> !world.voters().contains(it)).toList();
        others.get(0).kill();
        others.get(1).side = 1;
        others.get(1).reachesPlatform = false;
        world.pass(31_000);
        assertThat(world.directory).hasSize(7).doesNotContain(others.get(0).endpoint, others.get(1).endpoint);

        others.get(1).reachesPlatform = true;
        world.passUntil(() -> world.directory.contains(others.get(1).endpoint));
    }
}
