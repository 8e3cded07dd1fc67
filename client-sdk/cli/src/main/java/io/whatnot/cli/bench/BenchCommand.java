package io.whatnot.cli.bench;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.io.Seconds;
import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Value;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures a cluster from outside. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Measures the performance of a cluster with the SDK. The benchmarks use paths below /bench, and"
                    + " slow down all other clients.",
            "",
            "Every benchmark first warms up until its rate is steady, then measures. It prints a line for each number"
                    + " of workers. Besides rate and latency, the line has these columns:",
            "  CPU us/op           processor time per operation, in each process",
            "  switches per op     context switches per operation, in all processes",
            "  commands per entry  how many commands share an entry of the log",
            "  ops/worker          operations of the slowest and the fastest worker",
            "",
            "Each benchmark explains its options, for example: whatnot bench locks --help"
        },
        subcommands = {
            BenchCommand.Locks.class,
            BenchCommand.Puts.class,
            BenchCommand.Gets.class,
            BenchCommand.Watch.class,
            BenchCommand.Contended.class,
            BenchCommand.Mixed.class,
            BenchCommand.Suite.class,
            StormCommand.class,
            StormSendersCommand.class
        })
public final class BenchCommand {
    private static final int WORKERS_MAX = 10_000;
    private static final int CLIENTS_MAX = 1_000;
    private static final int WATCHERS_MAX = 10_000;

    private BenchCommand() {}

    static void check(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }

    /** A workload and the numbers of workers to measure it with. */
    record Case(Workload workload, List<Integer> workers) {}

    /** What all benchmarks have in common. */
    abstract static class Benchmark extends ConnectedCommand {
        @Option(
                names = "--clients",
                defaultValue = "3",
                description = "The number of sessions, which the workers share; default: ${DEFAULT-VALUE}.")
        private int clients;

        @Option(
                names = "--warm-up",
                converter = Seconds.class,
                paramLabel = "DURATION",
                defaultValue = "60s",
                description = "The maximum warm-up before each measurement. After 8 s, it ends as soon as"
                        + " the rate is steady. 0 skips it. Default: ${DEFAULT-VALUE}.")
        private Duration warmUp = Duration.ZERO;

        @Option(
                names = "--seconds",
                converter = Seconds.class,
                paramLabel = "DURATION",
                defaultValue = "10s",
                description = "The time of each measurement; default: ${DEFAULT-VALUE}.")
        private Duration time = Duration.ZERO;

        @Option(
                names = "--csv",
                paramLabel = "FILE",
                description =
                        "Also write the results to this file, with a line for each process. The first result replaces the old content.")
        private @Nullable Path csv;

        /** What to measure, over these sessions. Refuses wrong options. */
        abstract List<Case> cases(List<Namespace> sessions);

        @Override
        public Integer call() throws Exception {
            check(
                    clients >= 1 && clients <= CLIENTS_MAX,
                    "--clients is " + clients + ", but must be from 1 to " + CLIENTS_MAX);
            check(!time.isZero(), "--seconds is 0, but must be more than 0");
            Path folder = csv == null ? null : csv.toAbsolutePath().getParent();
            check(
                    folder == null || Files.isDirectory(folder),
                    "--csv needs the folder " + folder + ", which does not exist; create it first");
            cases(List.of()); // options that are wrong are refused before the cluster is asked for anything
            List<NamespaceManager> managers = new ArrayList<>();
            ResultFile file = csv == null ? null : new ResultFile(csv);
            try {
                List<Namespace> sessions = new ArrayList<>();
                for (int i = 0; i < clients; i++) {
                    NamespaceManager manager = connection().openAlone();
                    managers.add(manager);
                    sessions.add(connection().namespace(manager));
                }
                managers.get(0).namespaces(); // fails soon if the cluster can't be reached; a lock would wait
                return measure(cases(sessions), managers.get(0), file);
            } finally {
                managers.forEach(NamespaceManager::close);
            }
        }

        private int measure(List<Case> cases, NamespaceManager observer, @Nullable ResultFile file)
                throws IOException, InterruptedException {
            PrintWriter text = connection().isJson() ? new PrintWriter(Writer.nullWriter()) : out();
            ResultTable table = new ResultTable(text, observer.nodes().size());
            long failures = 0;
            for (Case each : cases) {
                try {
                    for (int workers : each.workers) {
                        Measurement measured = Measurement.of(
                                each.workload, workers, observer, warmUp.toMillis() / 1e3, time.toMillis() / 1e3);
                        if (!isShownAsJson(measured.summary())) {
                            table.add(measured);
                        }
                        if (file != null) {
                            file.add(measured);
                        }
                        failures += measured.failures();
                    }
                } finally {
                    each.workload.cleanUp();
                }
            }
            table.end();
            return failures == 0 ? 0 : 1;
        }
    }

    /** A benchmark of one workload. */
    abstract static class WithWorkers extends Benchmark {
        @Option(
                names = "--workers",
                split = ",",
                defaultValue = "1,16,64,256",
                description = "Runs one measurement for each of these numbers of workers. A worker has one operation at"
                        + " a time."
                        + " Default: ${DEFAULT-VALUE}.")
        private List<Integer> workers = new ArrayList<>();

        abstract Workload workload(List<Namespace> sessions);

        @Override
        final List<Case> cases(List<Namespace> sessions) {
            check(!workers.isEmpty(), "--workers needs at least one number");
            for (int count : workers) {
                check(
                        count >= 1 && count <= WORKERS_MAX,
                        "--workers has " + count + ", but each number must be from 1 to " + WORKERS_MAX);
            }
            return List.of(new Case(workload(sessions), workers));
        }
    }

    /** A benchmark of one workload that writes values. */
    abstract static class WithValues extends WithWorkers {
        @Option(
                names = "--value-size",
                paramLabel = "BYTES",
                defaultValue = "100",
                description = "The size of each value in bytes; default: ${DEFAULT-VALUE}.")
        private int valueSize;

        final Value value() {
            check(
                    valueSize >= 0 && valueSize <= ElementCommand.VALUE_BYTES_MAX,
                    "--value-size is " + valueSize + ", but must be from 0 to " + ElementCommand.VALUE_BYTES_MAX
                            + "; the cluster's setting valueBytesMax may allow less");
            return Value.of(new byte[valueSize], "");
        }
    }

    @Command(
            name = "locks",
            mixinStandardHelpOptions = true,
            description =
                    "Each worker locks and unlocks its own path. Latency is the time until the worker has the lock.")
    static final class Locks extends WithWorkers {
        @Override
        Workload workload(List<Namespace> sessions) {
            return Workloads.locks(sessions);
        }
    }

    @Command(name = "puts", mixinStandardHelpOptions = true, description = "Each worker writes its own element.")
    static final class Puts extends WithValues {
        @Override
        Workload workload(List<Namespace> sessions) {
            return Workloads.puts(sessions, value());
        }
    }

    @Command(name = "gets", mixinStandardHelpOptions = true, description = "Each worker reads its own element.")
    static final class Gets extends WithValues {
        @Option(
                names = "--consistency",
                defaultValue = "LINEARIZABLE",
                description = "The consistency of reads: ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}.")
        private Consistency consistency = Consistency.LINEARIZABLE;

        @Override
        Workload workload(List<Namespace> sessions) {
            return Workloads.gets(sessions, value(), consistency);
        }
    }

    @Command(
            name = "watches",
            mixinStandardHelpOptions = true,
            description = "Each worker writes its own element, and writes it again when all watchers have the"
                    + " event. Latency is the time until the last watcher has the event.")
    static final class Watch extends WithValues {
        @Option(
                names = "--watchers",
                defaultValue = "10",
                description = "The number of watchers; each watches all elements. Default: ${DEFAULT-VALUE}.")
        private int watchers;

        @Override
        Workload workload(List<Namespace> sessions) {
            check(
                    watchers >= 1 && watchers <= WATCHERS_MAX,
                    "--watchers is " + watchers + ", but must be from 1 to " + WATCHERS_MAX);
            return new Watches(sessions, value(), watchers);
        }
    }

    @Command(
            name = "contended",
            mixinStandardHelpOptions = true,
            description = "All workers lock and unlock the same path. Latency includes the time in the queue. The"
                    + " queue is fair if the slowest and the fastest worker get the lock about equally often.")
    static final class Contended extends WithWorkers {
        @Override
        Workload workload(List<Namespace> sessions) {
            return Workloads.contended(sessions);
        }
    }

    @Command(
            name = "mixed",
            mixinStandardHelpOptions = true,
            description = "Of ten operations of a worker, seven are reads, two are writes, and one is a lock with"
                    + " its release. Each worker has its own path.")
    static final class Mixed extends WithValues {
        @Override
        Workload workload(List<Namespace> sessions) {
            return Workloads.mixed(sessions, value());
        }
    }

    @Command(
            name = "suite",
            mixinStandardHelpOptions = true,
            description =
                    "Runs all benchmarks except storm, one after the other, with values of 100 bytes. Takes about four minutes.")
    static final class Suite extends Benchmark {
        private static final Value VALUE = Value.of(new byte[100], "");
        private static final int WATCHERS = 10;

        @Override
        List<Case> cases(List<Namespace> sessions) {
            return List.of(
                    new Case(Workloads.locks(sessions), List.of(1, 16, 64, 256)),
                    new Case(Workloads.puts(sessions, VALUE), List.of(64)),
                    new Case(Workloads.gets(sessions, VALUE, Consistency.LINEARIZABLE), List.of(64)),
                    new Case(new Watches(sessions, VALUE, WATCHERS), List.of(16)),
                    new Case(Workloads.contended(sessions), List.of(16)),
                    new Case(Workloads.mixed(sessions, VALUE), List.of(64)));
        }
    }
}
