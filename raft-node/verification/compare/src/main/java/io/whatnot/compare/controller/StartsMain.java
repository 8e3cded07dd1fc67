package io.whatnot.compare.controller;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Peers;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Times the first lock of processes with {@code Peers.directory} and its defaults, also after crashes. Prints the medians in Markdown. */
public final class StartsMain {
    private static final int ROUNDS = 3;

    private final Map<String, List<Double>> seconds = new LinkedHashMap<>();

    private final String classPath;

    private StartsMain(String classPath) {
        this.classPath = classPath;
    }

    /** Prints the seconds from the creation of its client to its first lock. Then it takes a lock for each line of its input. */
    static final class Instance {
        private Instance() {}

        public static void main(String[] args) throws InterruptedException {
            long start = System.nanoTime();
            NamespaceManager whatnot = NamespaceManager.elastic("bench", Peers.directory(Path.of(args[0])));
            do {
                whatnot.namespace("bench")
                        .lease("/" + UUID.randomUUID())
                        .acquire()
                        .close();
                IO.println((System.nanoTime() - start) / 1e9);
            } while (IO.readln() != null);
            whatnot.close();
        }
    }

    private record Running(Process process, BufferedReader lines) {
        double next() throws IOException {
            return Double.parseDouble(Objects.requireNonNull(lines.readLine(), "an instance has ended"));
        }
    }

    /** The arguments are an empty folder, and the jar whatnot-all. The instances have only that and a logger, as an application would. */
    public static void main(String[] args) throws IOException, InterruptedException {
        StartsMain main = new StartsMain(Stream.concat(
                        Stream.of(args[1]),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .filter(entry -> entry.matches(".*(/slf4j-(api|simple)-|/compare/target/classes).*")))
                .collect(Collectors.joining(File.pathSeparator)));
        for (int round = 0; round < ROUNDS; round++) {
            main.round(Path.of(args[0], "round" + round));
        }
        IO.println("| until a lock is granted | seconds |\n|---|--:|");
        main.seconds.forEach((what, all) -> IO.println(String.format(
                Locale.ROOT,
                "| %s | %.1f |",
                what,
                all.stream().sorted().toList().get(ROUNDS / 2))));
    }

    private void round(Path folder) throws IOException, InterruptedException {
        List<Running> together =
                start(folder.resolve("together"), 3, "the very first start, for the last of three together");
        kill(together);
        kill(start(folder.resolve("together"), 3, "after a crash of all, for the last of three together"));

        List<Running> all = new ArrayList<>(start(folder, 1, "the very first start of one instance"));
        all.addAll(start(folder, 1, "a second instance"));
        all.addAll(start(folder, 1, ""));
        crash(all, 1, "after the leader of three is killed");
        all.addAll(start(folder, 1, ""));
        crash(all, 2, "after two of three are killed at once");
        kill(all);
        kill(start(folder, 1, "after a crash of all, for one instance"));
    }

    /** @param what empty if this start is not shown */
    private List<Running> start(Path folder, int count, String what) throws IOException {
        List<Running> started = new ArrayList<>();
        while (started.size() < count) {
            Process process = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElseThrow(),
                            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                            "-cp",
                            classPath,
                            Instance.class.getName(),
                            folder.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            started.add(new Running(process, process.inputReader(StandardCharsets.UTF_8)));
        }
        double slowest = 0;
        for (Running each : started) {
            slowest = Math.max(slowest, each.next());
        }
        note(what, slowest);
        return started;
    }

    /** Kills the oldest instances. */
    private void crash(List<Running> all, int count, String what) throws IOException, InterruptedException {
        Thread.sleep(3_000); // until the newest is a voter
        long start = System.nanoTime();
        kill(all.subList(0, count));
        all.subList(0, count).clear();
        OutputStream input = all.getLast().process.getOutputStream();
        input.write('\n');
        input.flush();
        var _ = all.getLast().next();
        note(what, (System.nanoTime() - start) / 1e9);
    }

    private static void kill(List<Running> victims) throws InterruptedException {
        victims.forEach(each -> each.process.destroyForcibly());
        for (Running each : victims) {
            each.process.waitFor();
        }
    }

    private void note(String what, double time) {
        if (!what.isEmpty()) {
            seconds.computeIfAbsent(what, _ -> new ArrayList<>()).add(time);
        }
    }
}
