package io.whatnot.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The three {@link QuietInstance}s of one system. */
final class QuietService {
    final String system;
    private final String url;
    private final String cluster;

    private final IntFunction<ProcessBuilder> launcher;
    private final Processes processes;

    /** By their numbers. */
    private final Map<Integer, Process> instances = new TreeMap<>();

    private int started;

    QuietService(String system, String url, String cluster, Processes processes, IntFunction<ProcessBuilder> launcher) {
        this.system = system;
        this.url = url;
        this.cluster = cluster;
        this.processes = processes;
        this.launcher = launcher;
    }

    /** Returns the processor seconds of each until its first lock. */
    List<double[]> start() throws IOException {
        for (int i = 0; i < 3; i++) {
            launch();
        }
        return answers();
    }

    private Process launch() throws IOException {
        Process instance = processes.start(launcher.apply(started));
        instances.put(started++, instance);
        return instance;
    }

    void send(QuietInstance.Request request) throws IOException {
        for (Process instance : instances.values()) {
            send(instance, request);
        }
    }

    private static void send(Process instance, QuietInstance.Request request) throws IOException {
        instance.outputWriter(UTF_8).append(request + "\n").flush();
    }

    double rateOfOneWorkerAt(int number) throws IOException {
        Process instance = Objects.requireNonNull(instances.get(number));
        send(instance, QuietInstance.Request.ONE_WORKER);
        return answer(instance)[0];
    }

    double sumOf(QuietInstance.Request request) throws IOException {
        send(request);
        return answers().stream().mapToDouble(figures -> figures[0]).sum();
    }

    List<double[]> answers() throws IOException {
        List<double[]> answers = new ArrayList<>();
        for (Process instance : instances.values()) {
            answers.add(answer(instance));
        }
        return answers;
    }

    private double[] answer(Process instance) throws IOException {
        String line = instance.inputReader(UTF_8).readLine();
        if (line == null) {
            throw new IOException("An instance of " + system + " has failed; its reason is above.");
        }
        return Stream.of(line.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    }

    /** Ends Whatnot's leader, and replaces it afterwards. Returns the milliseconds of the others' slowest lock. */
    double loseLeader(boolean isKilled) throws IOException, InterruptedException, SQLException {
        Process leader = Objects.requireNonNull(instances.remove(leader()));
        send(QuietInstance.Request.SLOWEST);
        Thread.sleep(500);
        if (isKilled) {
            leader.toHandle().destroyForcibly();
        } else {
            leader.toHandle().destroy();
        }
        double slowest =
                answers().stream().mapToDouble(figures -> figures[0]).max().orElseThrow();
        leader.waitFor();
        answer(launch());
        return slowest;
    }

    /** A key in the table, and the instances' certificates. */
    private String secret() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            StringBuilder rows = new StringBuilder();
            try (ResultSet row = statement.executeQuery(
                    "select content from whatnot_peers where cluster_name = '" + cluster + "' and name like '%:%'")) {
                while (row.next()) {
                    rows.append(row.getString(1));
                }
            }
            ClusterSecret own = ClusterSecret.create(cluster);
            statement.execute("insert into whatnot_peers values ('" + cluster + "', 'operator " + System.nanoTime()
                    + "', 0, '" + own.certificate() + "')");
            return rows + own.text();
        }
    }

    /** This process asks, because the question would open connections in an instance. */
    int leader() throws SQLException, InterruptedException {
        String secret = secret();
        Map<String, Integer> numbers = instances.keySet().stream()
                .collect(Collectors.toMap(number -> QuietApplication.endpointOf(system, number), number -> number));
        try (NamespaceManager operator =
                NamespaceManager.builder().tls(Tls.secret(secret)).connect(String.join(",", numbers.keySet()))) {
            return operator.nodes(Duration.ofSeconds(30)).stream()
                    .filter(node -> node.role().equals("leader"))
                    .map(node -> Objects.requireNonNull(numbers.get(node.endpoint())))
                    .findAny()
                    .orElseThrow(() -> new IllegalStateException(system + " has no leader."));
        }
    }

    void stop() throws InterruptedException {
        for (Process instance : instances.values()) {
            instance.destroyForcibly().waitFor();
        }
    }
}
