package io.whatnot.compare;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The results in Markdown. A peer's figure is followed by Whatnot's figure divided by it. */
record Table(List<Contender> columns, Results results, long warmUpSeconds) {
    String head() {
        return columns.stream()
                        .map(column -> column.title)
                        .collect(Collectors.joining(" | ", "| workload | workers | ", " |\n"))
                + "|---|" + "--:|".repeat(columns.size() + 1) + "\n";
    }

    String all() {
        return head() + Arrays.stream(Row.values()).map(this::line).collect(Collectors.joining());
    }

    /** Nothing if the row was not measured. */
    String line(Row row) {
        List<Cell> cells = columns.stream().map(column -> cell(row, column)).toList();
        return cells.stream().noneMatch(results::has)
                ? ""
                : cells.stream()
                        .map(this::text)
                        .collect(Collectors.joining(" | ", "| " + row.title + " | " + row.workers + " | ", " |\n"));
    }

    private static Cell cell(Row row, Contender column) {
        return new Cell(
                row,
                row.contenders.stream()
                        .filter(contender -> contender.column() == column)
                        .findFirst()
                        .orElse(column));
    }

    private String text(Cell cell) {
        if (results.hasFailed(cell)) {
            return "failed";
        }
        String figure = results.figure(cell)
                .map(value -> Double.isFinite(value) ? number(value) : "over " + warmUpSeconds)
                .orElse("");
        if (cell.contender().column() == Contender.WHATNOT || cell.row() == Row.WARM_UP || cell.row() == Row.STALE) {
            return figure;
        }
        return results.ratio(cell(cell.row(), Contender.WHATNOT), cell)
                .map(ratio -> figure + " (" + ratio(ratio.median()) + ")")
                .orElse(figure);
    }

    static String number(double value) {
        return String.format(Locale.ROOT, "%,.0f", value);
    }

    static String ratio(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
    }
}
