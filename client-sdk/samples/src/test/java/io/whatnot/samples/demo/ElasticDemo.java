package io.whatnot.samples.demo;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.Tls;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.samples.demo.Journal.Increment;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.h2.tools.Server;

/**
 * One instance of {@link Counter} grows to six. These are replaced one by one, two are killed, and the rest shrinks to one.
 * Ends with 0 if no increment was lost or doubled.
 *
 * <p>It is among the tests, so that the jar of the samples does not need H2.
 */
public final class ElasticDemo {
    private static final int INSTANCES = 6;
    private static final int VOTERS = 5;
    private static final int KILLED = 2;
    private static final long AFTER_CRASH_SECONDS = 5;
    private static final long VOTERS_SECONDS_MAX = 60;

    private final Stage stage;
    private final Path folder;
    private final Connection database;
    private final String url;
    /** The endpoints of the running instances by their names, the oldest first. */
    private final Map<String, String> running = new LinkedHashMap<>();

    private int started;

    private ElasticDemo(Stage stage, Path folder, Connection database, String url) {
        this.stage = stage;
        this.folder = folder;
        this.database = database;
        this.url = url;
    }

    /** Argument: an empty folder. */
    public static void main(String[] arguments) throws IOException, InterruptedException, SQLException {
        boolean isRight;
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
        try (Connection database = DriverManager.getConnection("jdbc:h2:mem:shop");
                Stage stage = new Stage()) {
            String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:shop";
            isRight = new ElasticDemo(stage, Path.of(arguments[0]), database, url).run();
        }
        System.exit(isRight ? 0 : 1);
    }

    private boolean run() throws IOException, InterruptedException, SQLException {
        stage.say("one instance starts, and five more follow; they find each other in a table of H2");
        while (running.size() < INSTANCES) {
            start();
        }

        stage.say("all six are replaced, one by one");
        for (String old : List.copyOf(running.keySet())) {
            start();
            stop(old);
        }

        List<String> victims = votersLeaderFirst().subList(0, KILLED);
        stage.say("the leader and another voter get kill -9: " + String.join(" and ", victims));
        long crashMillis = System.currentTimeMillis();
        for (String victim : victims) {
            stage.kill(victim);
            running.remove(victim);
        }
        TimeUnit.SECONDS.sleep(AFTER_CRASH_SECONDS);
        long calmMillis = System.currentTimeMillis();

        stage.say("the service shrinks to one instance");
        while (running.size() > 1) {
            stop(oldest());
        }
        stage.tell(oldest(), "read the counter");
        stage.await(() -> !stage.said("reads ").isEmpty());
        long counter = Long.parseLong(stage.said("reads ").get(0).replaceFirst(".* ", ""));

        Journal journal = new Journal(folder);
        Predicate<Increment> inCrash = each -> each.endedMillis() >= crashMillis && each.beganMillis() < calmMillis;
        stage.say("the longest stall of an instance was " + longestMillis(journal, inCrash.negate())
                + " ms in the planned changes, and " + longestMillis(journal, inCrash) + " ms after the crashes");
        return isRight(journal, counter);
    }

    private String oldest() {
        return running.keySet().iterator().next();
    }

    private void start() throws IOException, InterruptedException, SQLException {
        String name = "app-" + ++started;
        stage.start(name, Counter.class, folder.toString(), name, url);
        stage.await(() -> stage.said("counts, from").size() == started);
        List<String> endpoints = select("name", "name like '%:%'");
        endpoints.removeAll(running.values());
        running.put(name, endpoints.get(0));
    }

    private List<String> select(String column, String condition) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = database.createStatement();
                ResultSet rows =
                        statement.executeQuery("select " + column + " from whatnot_peers where " + condition)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private void stop(String name) throws InterruptedException {
        stage.terminate(name);
        running.remove(name);
        stage.say(name + " has left after SIGTERM");
    }

    /** Waits until the cluster has all its voters, so that two are a minority. Returns their names. */
    private List<String> votersLeaderFirst() throws InterruptedException, SQLException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(VOTERS_SECONDS_MAX);
        ClusterSecret own = ClusterSecret.create("shop");
        try (Statement statement = database.createStatement()) {
            statement.execute("insert into whatnot_peers values ('shop', 'observer', 0, '" + own.certificate() + "')");
        }
        Tls tls = Tls.secret(own.text() + String.join("\n", select("content", "name like '%:%'")));
        try (NamespaceManager observer =
                NamespaceManager.builder().tls(tls).connect(String.join(",", running.values()))) {
            while (System.nanoTime() - deadline < 0) {
                List<String> voters = new ArrayList<>();
                for (NodeStatus node : observer.nodes()) {
                    if (node.role().equals("leader")) {
                        voters.add(0, nameAt(node.endpoint()));
                    } else if (node.role().equals("follower")) {
                        voters.add(nameAt(node.endpoint()));
                    }
                }
                if (voters.size() == VOTERS) {
                    return voters;
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
        throw new IllegalStateException(
                "the cluster did not get " + VOTERS + " voters within " + VOTERS_SECONDS_MAX + " s");
    }

    private String nameAt(String endpoint) {
        return running.keySet().stream()
                .filter(name -> endpoint.equals(running.get(name)))
                .findFirst()
                .orElseThrow();
    }

    private static long longestMillis(Journal journal, Predicate<Increment> among) throws IOException {
        return journal.increments().stream()
                .filter(among)
                .mapToLong(Increment::millis)
                .max()
                .orElse(0);
    }

    /** A lost increment shows as a value that was counted twice, or that the counter has not reached. */
    private boolean isRight(Journal journal, long counter) throws IOException {
        List<Long> values = journal.increments().stream().map(Increment::value).toList();
        long kept = values.stream().filter(value -> value <= counter).distinct().count();
        long lost = values.size() - kept;
        long unconfirmed = counter - kept;
        // An instance may be killed after its increment, and before it has noted it.
        long doubled = Math.max(0, unconfirmed - KILLED - journal.unknownOutcomes());
        stage.say(started + " instances have counted to " + counter + ": " + lost + " increments were lost, and "
                + doubled + " were doubled");
        return counter > 0 && lost == 0 && doubled == 0;
    }
}
