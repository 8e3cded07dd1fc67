package io.whatnot.compare;

import io.whatnot.compare.QuietInstance.Request;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a {@link QuietService} of each system side by side, and prints their figures. Start it by {@code scripts/compare --quiet}. */
public final class QuietMain {
    /** Each system gets only its own jars, because each further one slows down the loading of classes. */
    private static final String OF_ALL = "/compare/target/classes";

    private static final String OF_REDISSON =
            "/(redisson|netty|fasterxml|snakeyaml|esotericsoftware|objenesis|projectreactor|reactivex|reactivestreams|bytebuddy|jodd|cache-api)/";

    /** What the others add is measured against this system. */
    private static final String BASELINE = "advisory";

    private static final String START = "processor time until the first lock, s";
    private static final String MEMORY = "memory (RSS), MiB";
    private static final String CLASSES = "classes";
    private static final String THREADS = "threads";

    private final Processes processes = new Processes();
    private final List<QuietService> services = new ArrayList<>();

    /** By row and system. */
    private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

    /** The jars of each system. */
    private final Map<String, String> systems = new LinkedHashMap<>();

    private final String host;
    private final String url;
    private final boolean isQuick;
    private final long secondMillis;
    private int clusters;

    private QuietMain(String host, String url, boolean isQuick) {
        this.host = host;
        this.url = url + "?user=shop";
        this.isQuick = isQuick;
        this.secondMillis = isQuick ? 20 : 1_000;
    }

    /**
     * The arguments are the jar whatnot-all of this version and of the latest release, the class path of Spring Boot, PostgreSQL's URL,
     * and the script's options.
     */
    public static void main(String[] args) throws Exception {
        List<String> options = List.of(args);
        QuietMain run = new QuietMain(args[2], args[3], options.contains("--quick"));
        run.systems.put("whatnot", args[0]);
        run.systems.put("release", args[1]);
        if (options.contains("--busy")) {
            run.startAll();
            run.measureBusy();
        } else {
            run.systems.put("redisson", jars(OF_REDISSON));
            run.systems.put("hazelcast", jars("/hazelcast/"));
            run.systems.put(BASELINE, "");
            run.measureQuiet(options.contains("--aged"));
        }
        run.print();
        System.exit(0);
    }

    /** The services take turns of a second. */
    private void measureBusy() throws IOException, InterruptedException, SQLException {
        Map<QuietService, Integer> leaders = new LinkedHashMap<>();
        for (QuietService service : services) {
            System.err.println("Warming " + service.system + " up ...");
            int leader = service.leader();
            leaders.put(service, leader);
            warmUp(service, leader);
        }
        for (int round = 0; round < 11; round++) {
            for (Map.Entry<QuietService, Integer> each : leaders.entrySet()) {
                note(
                        each.getKey(),
                        List.of(rates(each.getKey(), each.getValue())),
                        "locks a second of one worker in the leader's process",
                        "the same of 64 workers in all three");
            }
        }
        for (QuietService service : services) {
            service.stop();
        }
    }

    /** Until its compilers together work for less than a tenth of the time, but for at most five minutes. */
    private void warmUp(QuietService service, int leader) throws IOException {
        double compiled = 0;
        for (int step = 0; step < (isQuick ? 1 : 30); step++) {
            for (int round = 0; round < 5; round++) {
                rates(service, leader);
            }
            double before = compiled;
            compiled = service.sumOf(Request.COMPILED);
            if (compiled - before < secondMillis) {
                return;
            }
        }
        System.err.println("Java is still compiling " + service.system + ".");
    }

    private static double[] rates(QuietService service, int leader) throws IOException {
        return new double[] {service.rateOfOneWorkerAt(leader), service.sumOf(Request.MANY_WORKERS)};
    }

    private void startAll() throws IOException {
        services.clear();
        for (Map.Entry<String, String> system : systems.entrySet()) {
            System.err.println("Starting " + system.getKey() + " ...");
            QuietService service = serviceOf(system.getKey(), system.getValue());
            services.add(service);
            note(service, service.start(), START);
        }
    }

    private QuietService serviceOf(String system, String jars) {
        String cluster = "shop" + clusters++;
        String classPath = Stream.of(host, jars, jars(OF_ALL))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(File.pathSeparator));
        return new QuietService(system, url, cluster, processes, number -> {
            ProcessBuilder java = Processes.defaultJava(
                    QuietInstance.class.getName(),
                    List.of(system, String.valueOf(number), String.valueOf(secondMillis), url, cluster));
            java.command().set(java.command().indexOf("-cp") + 1, classPath);
            java.command().add(1, "-Xmx256m");
            return java.redirectError(Redirect.INHERIT);
        });
    }

    /** Memory varies between runs, so there are three. */
    private void measureQuiet(boolean isAged) throws IOException, InterruptedException, SQLException {
        processes.start(new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--save", "")
                .redirectOutput(Redirect.DISCARD));
        for (int run = 0; run < (isQuick ? 1 : 3); run++) {
            for (QuietService last : services) {
                last.stop();
            }
            startAll();
            Thread.sleep(30 * secondMillis);
            askInTurns("a lock and its release, ms");
            System.err.println("Measuring the idle services ...");
            Thread.sleep(10 * secondMillis);
            askAll(Request.IDLE, "idle, % of a core", MEMORY, CLASSES, THREADS);
        }
        if (isAged) {
            System.err.println("Taking a lock a second for 30 minutes ...");
            askAll(Request.AGE);
            askInTurns("the same after 30 minutes, ms");
        }
        loseLeaders();
    }

    private void loseLeaders() throws IOException, InterruptedException, SQLException {
        List<QuietService> elastic = services.subList(0, 2);
        for (QuietService other : services.subList(2, services.size())) {
            other.stop();
        }
        for (int round = 0; round < (isQuick ? 2 : 6); round++) {
            boolean isKilled = round % 2 == 1;
            System.err.println("Ending the leaders by " + (isKilled ? "kill -9" : "SIGTERM") + " ...");
            for (QuietService service : elastic) {
                Thread.sleep(isQuick ? 5_000 : 12_000);
                double[] millis = {service.loseLeader(isKilled)};
                note(
                        service,
                        List.of(millis),
                        "the slowest lock after " + (isKilled ? "kill -9" : "SIGTERM") + " of the leader, ms");
            }
        }
        for (QuietService service : elastic) {
            service.stop();
        }
    }

    private void askAll(Request request, String... rows) throws IOException {
        for (QuietService service : services) {
            service.send(request);
        }
        for (QuietService service : services) {
            note(service, service.answers(), rows);
        }
    }

    private void askInTurns(String row) throws IOException {
        for (QuietService service : services) {
            System.err.println("Measuring the locks of " + service.system + " ...");
            service.send(Request.MEDIAN);
            note(service, service.answers(), row);
        }
    }

    /** Notes the mean of the instances. */
    private void note(QuietService service, List<double[]> answers, String... rows) {
        for (int i = 0; i < rows.length; i++) {
            int column = i;
            figures.computeIfAbsent(rows[i], row -> new HashMap<>())
                    .computeIfAbsent(service.system, system -> new ArrayList<>())
                    .add(answers.stream()
                            .mapToDouble(answer -> answer[column])
                            .average()
                            .orElseThrow());
        }
    }

    private void print() {
        System.out.println(
                services.stream().map(service -> service.system).collect(Collectors.joining(" | ", "| | ", " |")));
        System.out.println("|---|" + "--:|".repeat(services.size()));
        figures.forEach((row, bySystem) -> {
            printRow(row, bySystem, 0);
            List<Double> baseline = bySystem.get(BASELINE);
            if (List.of(START, MEMORY, CLASSES, THREADS).contains(row) && baseline != null) {
                printRow("of that, added", bySystem, median(baseline));
            }
        });
    }

    private void printRow(String row, Map<String, List<Double>> bySystem, double less) {
        System.out.println(services.stream()
                .map(service -> cell(bySystem.getOrDefault(service.system, List.of()), less))
                .collect(Collectors.joining(" | ", "| " + row + " | ", " |")));
    }

    /** The median, and the range. */
    private static String cell(List<Double> values, double less) {
        return values.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%.1f (%.1f to %.1f)",
                        median(values) - less,
                        Collections.min(values) - less,
                        Collections.max(values) - less);
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static String jars(String pattern) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(Pattern.compile(pattern).asPredicate())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
