package io.whatnot.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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

    @Test
    void anInstanceWithoutDataNeedsNoSnapshot() {
        NodeStatus leader = node("n1", "leader", 1_000, Map.of("log_entries", 10L));

        assertThat(StatusCommand.snapshotWarnings(List.of(leader, node("n2", "client", 0, Map.of()))))
                .isEmpty();
    }

    @Test
    void instancesWithoutAClusterSayWhatTheyWaitFor() {
        List<NodeStatus> nodes =
                List.of(waiting("a", "no proof"), waiting("b", "the API is down"), waiting("c", "no proof"));

        assertThat(StatusCommand.trouble(nodes).orElseThrow().lines())
                .containsExactly("There is no leader.", "a:1, c:1: no proof", "b:1: the API is down");
    }

    @Test
    void onlyDifferentClusterIdsGiveAWarning() {
        List<NodeStatus> same = List.of(node("n1", "0a"), node("n2", ""), node("n3", "0a"));
        List<NodeStatus> different = List.of(node("n1", "0a"), node("n2", "0b"), node("n3", "0a"));

        assertThat(StatusCommand.clusterIdWarning(same)).isEmpty();
        assertThat(StatusCommand.clusterIdWarning(different).orElseThrow()).contains("0a=[n1:1, n3:1], 0b=[n2:1]");
    }

    @Test
    void aLeaderBehindItsFenceIsTrouble() {
        assertThat(StatusCommand.trouble(List.of(waiting("a", "leader", Optional.of("a:1"), "the cluster pauses"))))
                .contains("a leads, but the cluster pauses");
    }

    @Test
    void aRecoveryIsTroubleWithItsTimeLeftAndTheWayOut() {
        List<NodeStatus> nodes = List.of(recovering("n1", "leader", 4_009_066, "memory"), silent("n2"));

        assertThat(StatusCommand.trouble(nodes).orElseThrow())
                .contains("is recovering", "1 h 6 min more", "whatnot admin end-recovery --accept-overlapping-locks");
    }

    @Test
    void followersReportARecoveryOnlyIfTheLeaderCannot() {
        NodeStatus follower = recovering("n2", "follower", 5_000, "memory");

        assertThat(StatusCommand.trouble(List.of(recovering("n1", "leader", 0, "memory"), follower)))
                .isEmpty();
        assertThat(StatusCommand.trouble(List.of(recovering("n1", "leader", 0, ""), follower))
                        .orElseThrow())
                .contains("5 s more");
    }

    @Test
    void eachColumnHasAHeadingAndFitsARevisionOfALaterEpoch() {
        List<NodeStatus> nodes = List.of(recovering("n1", "leader", 0, "rocksdb"), silent("n2"));
        StatusTable table = new StatusTable(nodes);

        assertThat(List.of(table.heading(), table.row(nodes.get(0)), table.row(nodes.get(1))))
                .containsExactly(
                        "node endpoint role   term applied        revision epoch sessions leases waiting elements MiB/max level/max log     version",
                        "n1   n1:1     leader    9      40 158329674399744     9        2      0       0        0   3/450     11/12 rocksdb 1.0",
                        "n2   n2:1     silent no answer");
    }

    @Test
    void aSlowStartOfTheCommandDoesNotMakeNodesSilent() throws Exception {
        AtomicLong nanos = new AtomicLong();
        StatusPoll.Nodes slow = wait -> {
            long seconds = Duration.ofNanos(nanos.addAndGet(wait.toNanos())).toSeconds();
            return List.of(seconds < 6 ? silent("n1") : node("n1", ""), seconds < 12 ? silent("n2") : node("n2", ""));
        };

        assertThat(StatusPoll.ask(slow, nanos::get)).containsExactly(node("n1", ""), node("n2", ""));
    }

    @Test
    void aSilentNodeGetsItsWholeTimeAfterTheFirstAnswerAndARefusalIsFinal() throws Exception {
        AtomicLong nanos = new AtomicLong();
        List<Duration> waits = new ArrayList<>();
        StatusPoll.Nodes oneIsPaused = wait -> {
            waits.add(wait);
            nanos.addAndGet(wait.toNanos());
            return List.of(node("n1", ""), silent("n2"));
        };
        StatusPoll.Nodes refusing = wait -> {
            waits.add(wait);
            return List.of(silent("n1"));
        };

        StatusPoll.ask(oneIsPaused, nanos::get);
        assertThat(waits).hasSize(2).endsWith(StatusPoll.WAIT);
        StatusPoll.ask(refusing, nanos::get);
        assertThat(waits).hasSize(3);
    }

    private static NodeStatus silent(String name) {
        return new NodeStatus(
                name + ":1",
                Optional.of("no answer"),
                "",
                name,
                "",
                Optional.empty(),
                0,
                0,
                Revision.NONE,
                "",
                0,
                0,
                Map.of(),
                "",
                0,
                0,
                "",
                Optional.empty(),
                "");
    }

    private static NodeStatus recovering(String name, String role, long leftMillis, String log) {
        Map<String, Long> counts = Map.of("sessions", 2L, "stateBytes", 3L << 20, "stateBytesMax", 450L << 20);
        return new NodeStatus(
                name + ":1",
                Optional.empty(),
                "test",
                name,
                role,
                Optional.of("n1:1"),
                9,
                40,
                new Revision(Revision.startOf(9)),
                "1.0",
                11,
                12,
                counts,
                "",
                leftMillis,
                9,
                log,
                Optional.empty(),
                "");
    }

    @Test
    void aFollowerThatWaitsForItsDiskIsNamed() {
        List<NodeStatus> nodes = List.of(
                waiting("n1", "leader", Optional.of("n1:1"), ""),
                waiting("n2", "follower", Optional.of("n1:1"), "it can't write"));

        assertThat(StatusCommand.impairedFollowers(nodes)).containsExactly("n2:1: it can't write");
        assertThat(StatusCommand.trouble(nodes)).isEmpty();
    }

    private static NodeStatus waiting(String name, String waitsFor) {
        return waiting(name, "client", Optional.empty(), waitsFor);
    }

    private static NodeStatus waiting(String name, String role, Optional<String> leader, String waitsFor) {
        return new NodeStatus(
                name + ":1",
                Optional.empty(),
                "test",
                name,
                role,
                leader,
                0,
                0,
                Revision.NONE,
                "",
                0,
                12,
                Map.of(),
                "",
                0,
                0,
                "memory",
                Optional.empty(),
                waitsFor);
    }

    private static NodeStatus node(String name, String clusterId) {
        return new NodeStatus(
                name + ":1",
                Optional.empty(),
                "test",
                name,
                "follower",
                Optional.empty(),
                1,
                1,
                Revision.NONE,
                "",
                1,
                1,
                Map.of(),
                clusterId,
                0,
                0,
                "",
                Optional.empty(),
                "");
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
                counts,
                "",
                0,
                0,
                "",
                Optional.empty(),
                "");
    }
}
