package io.whatnot.cli.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.StringJoiner;

/** Measurements as comma-separated values: a line for each process that took part, the client first. */
public final class ResultFile {
    private static final List<String> COLUMNS = List.of(
            "benchmark",
            "workers",
            "warm_up_seconds",
            "steady",
            "seconds",
            "operations",
            "errors",
            "operations_per_second",
            "p50_us",
            "p99_us",
            "p999_us",
            "max_us",
            "worker_operations_min",
            "worker_operations_max",
            "process",
            "role",
            "cpu_us_per_operation",
            "context_switches_per_operation",
            "commands_per_entry",
            "cluster_changed");

    private final Path file;
    /** The lines that are not written yet. */
    private final List<String> lines = new ArrayList<>(List.of(String.join(",", COLUMNS)));

    private boolean isStarted;

    /** Checks that the file can be written. Its old content stays until the first measurement is added. */
    public ResultFile(Path file) throws IOException {
        this.file = file;
        Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Writes the lines of a measurement. */
    public void add(Measurement measured) throws IOException {
        process(
                measured,
                "client",
                "client",
                measured.clientCpuMicros(),
                measured.clientContextSwitches(),
                OptionalDouble.empty());
        for (NodeCost node : measured.nodes()) {
            process(
                    measured,
                    node.node(),
                    node.isLeader() ? "leader" : "follower",
                    node.cpuMicros(),
                    node.contextSwitches(),
                    node.requestsPerEntry());
        }
        Files.write(file, lines, isStarted ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
        lines.clear();
        isStarted = true;
    }

    private void process(
            Measurement measured,
            String process,
            String role,
            OptionalLong cpuMicros,
            OptionalLong contextSwitches,
            OptionalDouble requestsPerEntry) {
        StringJoiner line = new StringJoiner(",")
                .add(measured.workload())
                .add(Integer.toString(measured.workers()))
                .add(decimal(measured.warmUp().seconds()))
                .add(Boolean.toString(measured.warmUp().steady()))
                .add(decimal(measured.seconds()))
                .add(Long.toString(measured.operations()))
                .add(Long.toString(measured.failures()))
                .add(decimal(measured.rate()))
                .add(micros(measured.latencyMillis(50)))
                .add(micros(measured.latencyMillis(99)))
                .add(micros(measured.latencyMillis(99.9)))
                .add(micros(measured.latencyMillis(100)))
                .add(Long.toString(measured.operationsMin()))
                .add(Long.toString(measured.operationsMax()))
                .add(process)
                .add(role)
                .add(decimal(measured.perOperation(cpuMicros)))
                .add(decimal(measured.perOperation(contextSwitches)))
                .add(decimal(requestsPerEntry))
                .add(Boolean.toString(measured.clusterChanged()));
        lines.add(line.toString());
    }

    private static String micros(OptionalDouble millis) {
        return millis.isPresent() ? decimal(millis.getAsDouble() * 1000) : "";
    }

    private static String decimal(OptionalDouble value) {
        return value.isPresent() ? decimal(value.getAsDouble()) : "";
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.3f", value);
    }
}
