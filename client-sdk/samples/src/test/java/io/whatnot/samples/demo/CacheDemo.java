package io.whatnot.samples.demo;

import io.whatnot.samples.demo.Scoreboard.Count;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import org.h2.tools.Server;

/**
 * Three processes cache the rows of a database while they change them. One is paused, and one is killed. They do that first with
 * Caffeine and watch events, and then with a coherent cache. Exits with 0 if the coherent cache gave no stale read.
 *
 * <p>It is among the tests, so that the jar of the samples needs neither H2 nor Caffeine.
 */
public final class CacheDemo {
    /** Only its writes are timed, because a pause is no cost of a cache. */
    static final String UNDISTURBED = "one";

    private static final List<String> NAMES = List.of(UNDISTURBED, "two", "three");
    private static final long CALM_MILLIS = 5_000;
    /** Longer than a session lasts by default. */
    private static final long TROUBLE_MILLIS = 13_000;

    private final String endpoints;
    private final String database;
    private final Path folder;
    private boolean hasFailed;

    private CacheDemo(String endpoints, String database, Path folder) {
        this.endpoints = endpoints;
        this.database = database;
        this.folder = folder;
    }

    /** Arguments: endpoints, and an empty folder. */
    public static void main(String[] arguments) throws IOException, InterruptedException, SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
        boolean asItShould;
        try (Connection own = DriverManager.getConnection("jdbc:h2:mem:shop");
                Statement statement = own.createStatement()) {
            statement.execute("create table products (id int primary key, version bigint not null)");
            statement.execute("insert into products select x, 0 from system_range(0, " + (Scoreboard.ROWS - 1) + ")");
            String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:shop";
            asItShould = new CacheDemo(arguments[0], url, Path.of(arguments[1])).run();
        }
        System.exit(asItShould ? 0 : 1);
    }

    private boolean run() throws IOException, InterruptedException {
        Scoreboard watched = play("watched", "plain Caffeine, invalidated by watch events");
        Scoreboard coherent = play("coherent", "CoherentCache");
        System.out.printf(
                Locale.ROOT,
                "%-20s %12s %12s %9s %12s %7s %14s%n",
                "",
                "reads",
                "stale reads",
                "hit rate",
                "median read",
                "writes",
                "longest write");
        print("Caffeine and a watch", watched);
        print("CoherentCache", coherent);
        System.out.println();
        System.out.println(
                "A read is stale if it misses a write that had returned, with its invalidation, before the read began.");
        System.out.println(
                "The price of no stale read: a write waits until the session of a paused or killed reader has ended.");
        return !hasFailed && coherent.get(Count.WRITES) > 0 && coherent.get(Count.STALE_READS) == 0;
    }

    private Scoreboard play(String kind, String title) throws IOException, InterruptedException {
        Path file = folder.resolve(kind);
        Scoreboard board = new Scoreboard(file);
        try (Stage stage = new Stage()) {
            stage.say("three processes read and change " + Scoreboard.ROWS + " rows of H2, with " + title);
            for (String name : NAMES) {
                stage.start(name, CachingInstance.class, endpoints, name, kind, database, file.toString());
            }
            stage.await(() -> stage.said("has connected").size() == NAMES.size());
            stage.await(() -> stage.said("is ready").size() == NAMES.size());
            for (String name : NAMES) {
                stage.tell(name, "begin");
            }
            step(stage, board, CALM_MILLIS, "two is paused (SIGSTOP), for longer than its session lasts");
            stage.signal("two", "STOP");
            step(stage, board, TROUBLE_MILLIS, "two continues");
            stage.signal("two", "CONT");
            step(stage, board, CALM_MILLIS, "three is killed (SIGKILL)");
            stage.kill("three");
            step(stage, board, TROUBLE_MILLIS, "the others end");
            hasFailed |= !stage.said("has failed").isEmpty();
        }
        System.out.println();
        return board;
    }

    private static void step(Stage stage, Scoreboard board, long millis, String next) throws InterruptedException {
        Thread.sleep(millis);
        stage.say(String.format(Locale.ROOT, "%,d stale reads so far; %s", board.get(Count.STALE_READS), next));
    }

    private static void print(String name, Scoreboard board) {
        System.out.printf(
                Locale.ROOT,
                "%-20s %,12d %,12d %7.2f %% %12s %,7d %,11d ms%n",
                name,
                board.get(Count.READS),
                board.get(Count.STALE_READS),
                100 - 100.0 * board.get(Count.LOADS) / board.get(Count.READS),
                board.medianRead(),
                board.get(Count.WRITES),
                board.get(Count.LONGEST_WRITE_MILLIS));
    }
}
