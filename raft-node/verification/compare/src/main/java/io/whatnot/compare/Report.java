package io.whatnot.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Prints rows as they finish, and writes the table and the chart again after each, so that a broken run loses nothing. */
final class Report {
    private final Options options;
    private final Results results;
    private final Table table;
    private final Path tableFile;
    private final Path chartFile;
    private boolean hasHead;

    Report(Options options, Results results, Path folder) {
        this.options = options;
        this.results = results;
        table = new Table(
                options.contenders().stream().map(Contender::column).distinct().toList(),
                results,
                options.warmUp().toSeconds());
        String name = (options.disk() ? "disk" : "memory") + (options.quick() ? "-quick" : "");
        tableFile = folder.resolve(name + ".md");
        chartFile = folder.resolve(name + ".svg");
    }

    void add(List<Row> rows) throws IOException {
        if (!hasHead) {
            System.out.print(table.head());
            hasHead = true;
        }
        rows.forEach(row -> System.out.print(table.line(row)));
        write("");
    }

    void finish(Duration time, double coresOfIdleSystems) throws IOException {
        String note = String.format(
                Locale.ROOT,
                """

                In brackets is Whatnot's figure divided by that of the peer. Redis and Redisson have one server, without replication.
                The run took %d s, on %d cores and Java %d. While one system was measured, the others together used %.0f %% of a core.
                """,
                time.toSeconds(),
                Runtime.getRuntime().availableProcessors(),
                Runtime.version().feature(),
                100 * coresOfIdleSystems);
        System.out.print(note + targets());
        write(note);
        System.err.println("\nWritten: " + tableFile + (Files.exists(chartFile) ? " and " + chartFile : ""));
    }

    /** The targets are for logs in memory. */
    private String targets() {
        return options.disk() ? "" : Targets.table(results);
    }

    private void write(String note) throws IOException {
        Files.writeString(tableFile, table.all() + note + targets());
        String chart = Chart.of(results);
        if (chart.isEmpty()) {
            Files.deleteIfExists(chartFile);
        } else {
            Files.writeString(chartFile, chart);
        }
    }
}
