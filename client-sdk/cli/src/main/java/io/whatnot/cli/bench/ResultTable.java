package io.whatnot.cli.bench;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Measurements as lines on a terminal, printed as they come. */
public final class ResultTable {
    private final PrintWriter out;
    private final List<Column> columns = new ArrayList<>();
    private boolean unsteady;

    private record Column(String above, String title, int width, Function<Measurement, String> cell) {}

    /** Prints the header, for a cluster of that many nodes. */
    public ResultTable(PrintWriter out, int nodes) {
        this.out = out;
        column("", "benchmark", 9, Measurement::workload);
        column("", "workers", 8, each -> Integer.toString(each.workers()));
        column("", "ops/s", 8, each -> decimal(0, each.rate()));
        column("latency", "p50 ms", 8, each -> decimal(2, each.latencyMillis(50)));
        column("", "p99 ms", 8, each -> decimal(2, each.latencyMillis(99)));
        column("", "p99.9 ms", 9, each -> decimal(2, each.latencyMillis(99.9)));
        column("CPU us/op", "client", 10, each -> perOperation(each, each.clientCpuMicros()));
        for (int i = 0; i < nodes; i++) {
            int node = i;
            column("", node == 0 ? "leader" : "follower", 9, each -> cpu(each, node));
        }
        column("switches", "per op", 9, each -> perOperation(each, each.contextSwitches()));
        column("commands", "per entry", 10, each -> decimal(1, each.requestsPerEntry()));
        column("ops/worker", "min-max", 16, each -> each.operationsMin() + "-" + each.operationsMax());
        column("", "warm-up", 8, each -> warmUp(each.warmUp()));
        column("", "errors", 7, each -> Long.toString(each.failures()));
        line(Column::above);
        line(Column::title);
    }

    private void column(String above, String title, int width, Function<Measurement, String> cell) {
        columns.add(new Column(above, title, width, cell));
    }

    /** Prints a measurement. */
    public void add(Measurement measured) {
        unsteady |= !measured.warmUp().steady();
        line(column -> column.cell.apply(measured));
        measured.firstFailure().ifPresent(why -> out.println("  the first error: " + why));
        if (measured.clusterChanged()) {
            out.println("  a node stopped or started, or the leader changed, during this measurement");
        }
        out.flush();
    }

    /** Prints what has to be known to read the lines above. */
    public void end() {
        if (unsteady) {
            out.println(
                    "* The rate may not have been steady yet. Run the benchmark again, with a longer --warm-up (8 s or more).");
        }
        out.flush();
    }

    private void line(Function<Column, String> cell) {
        String line = columns.stream()
                .map(column -> String.format(Locale.ROOT, "%" + column.width + "s", cell.apply(column)))
                .collect(Collectors.joining());
        out.println(line.stripTrailing());
        out.flush();
    }

    private static String cpu(Measurement measured, int column) {
        int node = measured.nodes().stream().anyMatch(NodeCost::isLeader) ? column : column - 1;
        return node >= 0 && node < measured.nodes().size()
                ? perOperation(measured, measured.nodes().get(node).cpuMicros())
                : "-";
    }

    private static String perOperation(Measurement measured, OptionalLong amount) {
        return decimal(1, measured.perOperation(amount));
    }

    private static String decimal(int digits, OptionalDouble value) {
        return value.isPresent() ? decimal(digits, value.getAsDouble()) : "-";
    }

    private static String decimal(int digits, double value) {
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }

    private static String warmUp(WarmUp warmUp) {
        return Math.round(warmUp.seconds()) + " s" + (warmUp.steady() ? "" : "*");
    }
}
