package io.whatnot.node.soak;

import io.whatnot.node.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Measures a process from outside. Its files are the samples as text, and histograms of its heap and lists of its threads, to find what has grown. */
final class Probe {
    /** The name of the instance that builds its node anew again and again. */
    static final String REJOINING = "rejoining";

    private static final int HEAP_MIB = 256;

    /** The heap is resident from the start, so all memory beyond it is native. A collection leaves no dead objects in it. */
    static final List<String> FLAGS = List.of(
            "-Xms" + HEAP_MIB + "m",
            "-Xmx" + HEAP_MIB + "m",
            "-XX:+AlwaysPreTouch",
            "-XX:MarkSweepDeadRatio=0",
            "-XX:+ExitOnOutOfMemoryError");

    private static final int SAMPLES_PER_HISTOGRAM = 15;

    private final NodeProcess process;
    private final Path folder;
    private final Path temporary;
    private final Series series;

    /** @param temporary the folder whose files are counted */
    Probe(String name, NodeProcess process, Path folder, Path temporary) {
        this.process = process;
        this.folder = folder;
        this.temporary = temporary;
        this.series = new Series(name, name.equals(REJOINING), new ArrayList<>());
    }

    Series series() {
        return series;
    }

    void sample(long second) throws IOException, InterruptedException {
        if (!process.isAlive()) {
            throw new IllegalStateException(series.name() + " has ended");
        }
        Map<Gauge, Double> values = new EnumMap<>(Gauge.class);
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try (Stream<Path> open = Files.list(proc.resolve("fd"))) {
            values.put(Gauge.OPEN_FILES, (double) open.count());
        }
        String histogram = process.jcmd("GC.class_histogram");
        values.put(Gauge.HEAP, number(histogram, "Total", 2) / (1 << 20));
        process.jcmd("System.trim_native_heap");
        String status = Files.readString(proc.resolve("status"));
        values.put(Gauge.NATIVE, number(status, "RssAnon:", 1) / 1024 - HEAP_MIB);
        values.put(Gauge.THREADS, number(status, "Threads:", 1));
        values.put(Gauge.TEMPORARY_FILES, (double) filesIn(temporary));
        Workers.latencyOf(folder, series.name()).ifPresent(millis -> values.put(Gauge.LATENCY, millis));

        if (series.samples().size() % SAMPLES_PER_HISTOGRAM == 0) {
            Files.writeString(folder.resolve(series.name() + "-classes-" + second + ".txt"), histogram);
            Files.writeString(
                    folder.resolve(series.name() + "-threads-" + second + ".txt"), process.jcmd("Thread.print"));
        }
        series.samples().add(new Series.Sample(second, values));
        Files.writeString(
                folder.resolve(series.name() + "-samples.txt"),
                second + " s: " + values + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static double number(String text, String firstWord, int column) {
        return text.lines()
                .filter(line -> line.startsWith(firstWord))
                .mapToDouble(line -> Double.parseDouble(line.split("\\s+", -1)[column]))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no line " + firstWord + " in: " + text));
    }

    /** Counts folders too. Files may vanish meanwhile. */
    private static long filesIn(Path folder) {
        String[] names = folder.toFile().list();
        return names == null
                ? 0
                : Stream.of(names)
                        .mapToLong(name -> 1 + filesIn(folder.resolve(name)))
                        .sum();
    }
}
