package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.core.model.ReadableDuration;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What every node says of itself. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description =
                "Shows the nodes, the leader, and the amount of data. Exit code 1 if no leader serves, or the cluster is recovering.")
public final class StatusCommand extends ConnectedCommand {
    @Option(
            names = {"-v", "--verbose"},
            description = "Also show the cluster id and the counters of each node.")
    private boolean verbose;

    @Override
    public Integer call() throws Exception {
        List<NodeStatus> nodes;
        try (NamespaceManager manager = connection().open()) {
            nodes = connection().hasTimeout()
                    ? manager.nodes(connection().timeout())
                    : StatusPoll.ask(manager::nodes, System::nanoTime);
        }
        Optional<String> trouble = trouble(nodes);
        if (!isShownAsJson(nodes)) {
            PrintWriter out = out();
            print(nodes, out);
            clusterIdWarning(nodes).ifPresent(out::println);
            snapshotWarnings(nodes).forEach(out::println);
            impairedFollowers(nodes).forEach(out::println);
            trouble.ifPresent(out::println);
        }
        return trouble.isEmpty() ? 0 : 1;
    }

    /** Why the cluster accepts no writes, and what to do; empty if it accepts them. */
    static Optional<String> trouble(List<NodeStatus> nodes) {
        NodeStatus leader = leader(nodes).orElse(null);
        if (leader == null) {
            return waits(nodes).or(() -> Optional.of(advice(nodes)));
        }
        if (leader.leader().isEmpty()) {
            return Optional.of(leader.node() + " was elected, and does not serve clients yet. Ask again in a moment.");
        }
        if (!leader.waitsFor().isEmpty()) {
            return Optional.of(leader.node() + " leads, but " + leader.waitsFor());
        }
        long leftMillis = recoveryLeftMillis(leader, nodes);
        return leftMillis == 0
                ? Optional.empty()
                : Optional.of("The cluster is recovering: it has lost its memory, and refuses writes and new locks for "
                        + ReadableDuration.ofMillis(leftMillis) + " more. If no client still works under an old lock,"
                        + " end the wait with: whatnot admin end-recovery --accept-overlapping-locks");
    }

    /** Without a leader, {@link #trouble} has these. */
    static List<String> impairedFollowers(List<NodeStatus> nodes) {
        return leader(nodes).stream()
                .flatMap(leader -> nodes.stream()
                        .filter(node -> !node.equals(leader) && !node.waitsFor().isEmpty()))
                .map(node -> node.endpoint() + ": " + node.waitsFor())
                .toList();
    }

    /** What the nodes wait for, in their own words, each reason once. */
    private static Optional<String> waits(List<NodeStatus> nodes) {
        Map<String, String> byReason = nodes.stream()
                .filter(node -> !node.waitsFor().isEmpty())
                .collect(Collectors.toMap(
                        NodeStatus::waitsFor, NodeStatus::endpoint, (some, next) -> some + ", " + next, TreeMap::new));
        return byReason.isEmpty()
                ? Optional.empty()
                : Optional.of(byReason.entrySet().stream()
                        .map(each -> System.lineSeparator() + each.getValue() + ": " + each.getKey())
                        .collect(Collectors.joining("", "There is no leader.", "")));
    }

    private static Optional<NodeStatus> leader(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.role().equals("leader"))
                .max(Comparator.comparingLong(NodeStatus::term));
    }

    /** The leader knows best. If its version reports neither its log nor a recovery, newer followers may. */
    private static long recoveryLeftMillis(NodeStatus leader, List<NodeStatus> nodes) {
        return !leader.log().isEmpty()
                ? leader.recoveryLeftMillis()
                : nodes.stream()
                        .filter(node -> node.role().equals("follower") && node.epoch() == leader.epoch())
                        .mapToLong(NodeStatus::recoveryLeftMillis)
                        .max()
                        .orElse(0);
    }

    /** A line if the nodes report different cluster ids. */
    static Optional<String> clusterIdWarning(List<NodeStatus> nodes) {
        Map<String, List<String>> byId = nodes.stream()
                .filter(node -> !node.clusterId().isEmpty())
                .collect(Collectors.groupingBy(
                        NodeStatus::clusterId,
                        TreeMap::new,
                        Collectors.mapping(NodeStatus::endpoint, Collectors.toList())));
        return byId.size() < 2
                ? Optional.empty()
                : Optional.of("These nodes belong to different clusters, with the ids " + byId
                        + ". If the cluster was created anew, stop the nodes of the old one.");
    }

    /** A line for each node that needs entries which the leader has already deleted from its log. */
    static List<String> snapshotWarnings(List<NodeStatus> nodes) {
        NodeStatus leader = leader(nodes).orElse(null);
        if (leader == null) {
            return List.of();
        }
        long entriesInLog = leader.counts().getOrDefault("log_entries", Long.MAX_VALUE);
        return nodes.stream()
                .filter(node -> node.problem().isEmpty() && node.cluster().equals(leader.cluster()))
                .filter(node -> !node.role().equals("client"))
                .filter(node -> node.leader().isPresent() && leader.appliedIndex() - node.appliedIndex() > entriesInLog)
                .map(node -> node.node() + " is " + (leader.appliedIndex() - node.appliedIndex())
                        + " entries behind the leader, and needs a snapshot. Don't stop other nodes until it has"
                        + " caught up.")
                .toList();
    }

    /** Whether the node follows a leader that did not answer here. */
    private static boolean followsSilent(NodeStatus node, List<NodeStatus> nodes) {
        return node.leader().isPresent()
                && nodes.stream()
                        .anyMatch(other -> other.problem().isPresent()
                                && other.endpoint().equals(node.leader().get()));
    }

    private void print(List<NodeStatus> nodes, PrintWriter out) {
        StatusTable table = new StatusTable(nodes);
        out.println(table.heading());
        for (NodeStatus node : nodes) {
            out.println(table.row(node));
            if (verbose) {
                if (!node.clusterId().isEmpty()) {
                    out.printf("    %-24s %s%n", "clusterId", node.clusterId());
                }
                node.leaderSince().ifPresent(since -> out.printf("    %-24s %s%n", "leaderSince", since));
                node.counts().forEach((name, count) -> out.printf("    %-28s %12d%n", name, count));
            }
        }
    }

    private static String advice(List<NodeStatus> nodes) {
        Optional<NodeStatus> follower =
                nodes.stream().filter(node -> followsSilent(node, nodes)).findFirst();
        if (follower.isPresent()) {
            return follower.get().node() + " says that the leader is "
                    + follower.get().leader().orElseThrow()
                    + ", which did not answer. If it is down, the other nodes elect a new leader within seconds. If it is"
                    + " slow, wait longer with --timeout SECONDS.";
        }
        if (nodes.stream().allMatch(node -> node.problem().isPresent())) {
            return "None of these nodes answered. If the cluster has others, name them with --connect.";
        }
        String silent = nodes.stream()
                .filter(node -> node.problem().isPresent())
                .map(NodeStatus::endpoint)
                .collect(Collectors.joining(", "));
        long rejoining =
                nodes.stream().filter(node -> node.role().equals("rejoining")).count();
        String noLeader = silent.isEmpty()
                ? "There is no leader."
                : silent + " did not answer; none of the other nodes is the leader.";
        if (rejoining > 0) {
            return noLeader + " " + rejoining + " of " + nodes.size()
                    + " nodes have lost their data. Unless a majority still has its data, all nodes must run to"
                    + " elect a leader: start the nodes that do not answer.";
        }
        return noLeader + " A majority of the nodes must run and reach each other.";
    }
}
