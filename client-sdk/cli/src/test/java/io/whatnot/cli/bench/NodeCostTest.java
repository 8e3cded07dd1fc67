package io.whatnot.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Revision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a benchmark concludes from the counters of a node. */
final class NodeCostTest {
    @Test
    void aRestartIsNoticedAlsoIfTheNewCountersAreHigher() {
        NodeStatus before = follower(1_000, 50);
        NodeStatus later = follower(1_000, 80);
        NodeStatus restarted = follower(2_000, 80);

        assertThat(NodeCost.between(before, later).cpuMicros()).hasValue(30);
        assertThat(Measurement.hasChanged(List.of(before), List.of(later))).isFalse();
        assertThat(NodeCost.between(before, restarted).cpuMicros()).isEmpty();
        assertThat(Measurement.hasChanged(List.of(before), List.of(restarted))).isTrue();
    }

    private static NodeStatus follower(long startMillis, long cpuMicros) {
        Map<String, Long> counts = Map.of("process_start_millis", startMillis, "process_cpu_micros", cpuMicros);
        return new NodeStatus(
                "n2:1",
                Optional.empty(),
                "test",
                "n2",
                "follower",
                Optional.empty(),
                1,
                1,
                Revision.NONE,
                "",
                1,
                1,
                counts,
                "",
                0,
                0,
                "",
                Optional.empty(),
                "");
    }
}
