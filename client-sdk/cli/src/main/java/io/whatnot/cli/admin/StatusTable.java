package io.whatnot.cli.admin;

import io.whatnot.client.NodeStatus;
import java.util.List;
import java.util.function.Function;

/** The table of {@code whatnot status}. Each column is as wide as its longest cell, and no cell is empty. */
final class StatusTable {
    private record Column(String heading, boolean isNumber, Function<NodeStatus, Object> cell) {}

    private static final List<Column> COLUMNS = List.of(
            new Column("node", false, node -> node.node().isEmpty() ? "?" : node.node()),
            new Column("endpoint", false, NodeStatus::endpoint),
            new Column("role", false, node -> node.problem().isPresent() ? "silent" : node.role()),
            new Column("term", true, NodeStatus::term),
            new Column("applied", true, NodeStatus::appliedIndex),
            new Column("revision", true, NodeStatus::revision),
            new Column("epoch", true, NodeStatus::epoch),
            count("sessions"),
            count("leases"),
            count("waiting"),
            count("elements"),
            new Column("MiB/max", true, node -> mebibytes(node, "stateBytes") + "/" + mebibytes(node, "stateBytesMax")),
            new Column("level/max", true, node -> node.level() + "/" + node.levelMax()),
            new Column("log", false, node -> node.log().isEmpty() ? "?" : node.log()),
            new Column("version", false, NodeStatus::version));

    /** A node that did not answer has only so many columns, followed by the reason. */
    private static final int COLUMNS_OF_SILENT = 3;

    private final int[] widths = new int[COLUMNS.size()];

    StatusTable(List<NodeStatus> nodes) {
        widen(headings());
        nodes.forEach(node -> widen(cells(node)));
    }

    String heading() {
        return line(headings()).stripTrailing();
    }

    String row(NodeStatus node) {
        return (line(cells(node)) + node.problem().orElse("")).stripTrailing();
    }

    private static Column count(String name) {
        return new Column(name, true, node -> node.counts().getOrDefault(name, 0L));
    }

    private static long mebibytes(NodeStatus node, String count) {
        return node.counts().getOrDefault(count, 0L) >> 20;
    }

    private static List<String> headings() {
        return COLUMNS.stream().map(Column::heading).toList();
    }

    private static List<String> cells(NodeStatus node) {
        return COLUMNS.stream()
                .limit(node.problem().isPresent() ? COLUMNS_OF_SILENT : COLUMNS.size())
                .map(column -> column.cell.apply(node).toString())
                .toList();
    }

    private void widen(List<String> cells) {
        for (int i = 0; i < cells.size(); i++) {
            widths[i] = Math.max(widths[i], cells.get(i).length());
        }
    }

    private String line(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            String padding = " ".repeat(widths[i] - cells.get(i).length());
            line.append(COLUMNS.get(i).isNumber ? padding + cells.get(i) : cells.get(i) + padding)
                    .append(' ');
        }
        return line.toString();
    }
}
