package io.whatnot.compare;

import io.whatnot.compare.QuietInstance.Request;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.tools.Server;

/** Runs a {@link QuietService} of each system side by side, and prints their figures. Start it by {@code scripts/compare --quiet}. */
public final class QuietMain {
    /** Each system gets only its own jars, because each further one slows down the loading of classes. */
    private static final String OF_ALL = "/compare/target/classes|/slf4j-(api|simple)/|/h2database/";

    private static final String OF_REDISSON =
            "/(redisson|netty|fasterxml|snakeyaml|esotericsoftware|objenesis|projectreactor|reactivex|reactivestreams|bytebuddy|jodd|cache-api)/";

    private final Processes processes = new Processes();
    private final List<QuietService> services = new ArrayList<>();

    /** By row and system. */
    private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

    private final String url;
    private final boolean isQuick;
    private final long secondMillis;

    private QuietMain(String url, boolean isQuick) {
        this.url = url;
        this.isQuick = isQuick;
        this.secondMillis = isQuick ? 20 : 1_000;
    }

    /** The arguments are the jar whatnot-all of this version and of the latest release, PostgreSQL's URL, and the script's options. */
    public static void main(String[] args) throws Exception {
        QuietMain run = new QuietMain(args[2], List.of(args).contains("--quick"));
        Server.createTcpServer("-tcpPort", String.valueOf(QuietInstance.DATABASE_PORT), "-ifNotExists", "-tcpDaemon")
                .start();
        run.start("whatnot", args[0]);
        run.start("release", args[1]);
        if (List.of(args).contains("--busy")) {
            run.measureBusy();
        } else {
            run.startPeers();
            run.measure(List.of(args).contains("--aged"));
        }
        run.print();
        System.exit(0);
    }

    private void startPeers() throws IOException {
        processes.start(
                new ProcessBuilder("redis-server", "--port", String.valueOf(QuietInstance.REDIS_PORT), "--save", "")
                        .redirectOutput(Redirect.DISCARD));
        start("redisson", jars(OF_REDISSON));
        start("hazelcast", jars("/hazelcast/"));
        start("advisory", jars("/postgresql/|/HikariCP/"));
        start("table", jars("/postgresql/|/HikariCP/"));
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

    private void start(String system, String classPath) throws IOException {
        System.err.println("Starting " + system + " ...");
        QuietService service = new QuietService(system, processes, number -> {
            ProcessBuilder java = Processes.defaultJava(
                    QuietInstance.class.getName(),
                    List.of(system, String.valueOf(number), String.valueOf(secondMillis), url));
            java.command().set(java.command().indexOf("-cp") + 1, classPath + File.pathSeparator + jars(OF_ALL));
            java.command().add(1, "-Xmx128m");
            return java.redirectError(Redirect.INHERIT);
        });
        services.add(service);
        note(service, service.start(), "processor time until the first lock, s");
    }

    private void measure(boolean isAged) throws IOException, InterruptedException, SQLException {
        System.err.println("Measuring the idle services ...");
        Thread.sleep(90 * secondMillis);
        askAll(Request.IDLE, "idle, % of a core", "added memory (RSS), MiB", "added threads");
        askInTurns("a lock and its release, ms");
        if (isAged) {
            System.err.println("Taking a lock a second for 30 minutes ...");
            askAll(Request.AGE);
            askInTurns("the same after 30 minutes, ms");
        }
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

    private void note(QuietService service, List<double[]> answers, String... rows) {
        for (int i = 0; i < rows.length; i++) {
            for (double[] answer : answers) {
                figures.computeIfAbsent(rows[i], row -> new HashMap<>())
                        .computeIfAbsent(service.system, system -> new ArrayList<>())
                        .add(answer[i]);
            }
        }
    }

    private void print() {
        System.out.println(
                services.stream().map(service -> service.system).collect(Collectors.joining(" | ", "| | ", " |")));
        System.out.println("|---|" + "--:|".repeat(services.size()));
        figures.forEach((row, bySystem) -> System.out.println(services.stream()
                .map(service -> cell(bySystem.getOrDefault(service.system, List.of())))
                .collect(Collectors.joining(" | ", "| " + row + " | ", " |"))));
    }

    /** The mean, and the range. */
    private static String cell(List<Double> values) {
        DoubleSummaryStatistics all =
                values.stream().mapToDouble(value -> value).summaryStatistics();
        return values.isEmpty()
                ? ""
                : String.format(Locale.ROOT, "%.1f (%.1f to %.1f)", all.getAverage(), all.getMin(), all.getMax());
    }

    private static String jars(String pattern) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(Pattern.compile(pattern).asPredicate())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
