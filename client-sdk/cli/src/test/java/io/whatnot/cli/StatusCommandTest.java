package io.whatnot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Revision;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code whatnot status} concludes from the figures of the nodes. */
final class StatusCommandTest {
    @Test
    void onlyANodeThatIsBehindTheLogOfTheLeaderNeedsASnapshot() {
        List<NodeStatus> nodes = List.of(
                node("n1", "leader", 1_000, Map.of("log_entries", 200L)),
                node("n2", "follower", 800, Map.of()),
                node("n3", "follower", 799, Map.of()),
                node("n4", "follower", 1_005, Map.of()));

        assertThat(StatusCommand.snapshotWarnings(nodes))
                .containsExactly(
                        "n3 is 201 entries behind the leader, and needs a snapshot. Don't stop other nodes until it has caught up.");
    }

    @Test
    void thereIsNoWarningIfTheLeaderDoesNotReportTheSizeOfItsLog() {
        assertThat(StatusCommand.snapshotWarnings(
                        List.of(node("n1", "leader", 1_000, Map.of()), node("n2", "follower", 1, Map.of()))))
                .isEmpty();
    }

    private static NodeStatus node(String name, String role, long applied, Map<String, Long> counts) {
        return new NodeStatus(
                name + ":1",
                Optional.empty(),
                "test",
                name,
                role,
                Optional.of("n1:1"),
                1,
                applied,
                Revision.NONE,
                "",
                1,
                1,
                counts);
    }
}
