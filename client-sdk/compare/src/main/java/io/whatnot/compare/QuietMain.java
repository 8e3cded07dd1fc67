package io.whatnot.compare;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.tools.Server;

/** Runs three {@link QuietInstance}s of each system, and prints their figures. Start it by {@code scripts/compare --quiet}. */
public final class QuietMain {
    static final List<String> ROWS = List.of(
            "a lock and its release, ms",
            "processor time until the first lock, s",
            "idle, % of a core",
            "added memory (RSS), MiB",
            "added threads");

    /** Each system gets only its own jars, because each further one slows down the loading of classes. */
    private static final String OF_ALL = "/compare/target/classes|/slf4j-(api|simple)/|/h2database/";

    private static final String OF_REDISSON =
            "/(redisson|netty|fasterxml|snakeyaml|esotericsoftware|objenesis|projectreactor|reactivex|reactivestreams|bytebuddy|jodd|cache-api)/";

    private QuietMain() {}

    /** The arguments are the jar whatnot-all, the class path of the latest release, and the script's options. */
    public static void main(String[] args) throws Exception {
        Map<String, String> classPaths = new LinkedHashMap<>();
        classPaths.put("whatnot", args[0]);
        classPaths.put("release", args[1]);
        classPaths.put("redisson", jars(OF_REDISSON));
        classPaths.put("hazelcast", jars("/hazelcast/"));

        Processes processes = new Processes();
        Server.createTcpServer("-tcpPort", String.valueOf(QuietInstance.DATABASE_PORT), "-ifNotExists", "-tcpDaemon")
                .start();
        processes.start(
                new ProcessBuilder("redis-server", "--port", String.valueOf(QuietInstance.REDIS_PORT), "--save", "")
                        .redirectOutput(Redirect.DISCARD));
        List<List<String[]>> results = new ArrayList<>();
        for (var system : classPaths.entrySet()) {
            System.err.println("Measuring " + system.getKey() + " ...");
            results.add(measure(
                    processes, system.getKey(), system.getValue(), List.of(args).contains("--quick")));
        }

        System.out.println("| | " + String.join(" | ", classPaths.keySet()) + " |");
        System.out.println("|---|" + "--:|".repeat(results.size()));
        for (String row : ROWS) {
            System.out.println(results.stream()
                    .map(instances -> cell(instances, ROWS.indexOf(row)))
                    .collect(Collectors.joining(" | ", "| " + row + " | ", " |")));
        }
    }

    private static List<String[]> measure(Processes processes, String system, String classPath, boolean isQuick)
            throws IOException, InterruptedException {
        List<Process> instances = new ArrayList<>();
        for (int number = 0; number < 3; number++) {
            ProcessBuilder java = Processes.defaultJava(
                    QuietInstance.class.getName(), List.of(system, String.valueOf(number), isQuick ? "50" : "1"));
            java.command().set(java.command().indexOf("-cp") + 1, classPath + File.pathSeparator + jars(OF_ALL));
            java.command().add(1, "-Xmx128m");
            instances.add(processes.start(java.redirectError(Redirect.INHERIT)));
        }
        List<String[]> figures = new ArrayList<>();
        for (Process instance : instances) {
            String line = instance.inputReader(StandardCharsets.UTF_8).readLine();
            if (line == null) {
                throw new IOException("An instance of " + system + " has failed; its reason is above.");
            }
            figures.add(line.split(" ", -1));
        }
        for (Process instance : instances) {
            instance.destroyForcibly().waitFor();
        }
        return figures;
    }

    /** The mean of the instances, and their range. */
    private static String cell(List<String[]> instances, int row) {
        DoubleSummaryStatistics all = instances.stream()
                .mapToDouble(figures -> Double.parseDouble(figures[row]))
                .summaryStatistics();
        return String.format(Locale.ROOT, "%.1f (%.1f to %.1f)", all.getAverage(), all.getMin(), all.getMax());
    }

    private static String jars(String pattern) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(Pattern.compile(pattern).asPredicate())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
