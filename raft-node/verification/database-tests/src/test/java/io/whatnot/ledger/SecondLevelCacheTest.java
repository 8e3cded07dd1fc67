package io.whatnot.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three processes run random transactions, while they and the nodes fail. scripts/checks/hibernate starts their servers. */
final class SecondLevelCacheTest {
    private final String namespace = "ledger" + System.nanoTime();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Path> logs = new ArrayList<>();

    @AfterEach
    void stopWorkers() {
        workers.forEach(Worker::close);
        workers.clear();
    }

    private void start(String cache) throws IOException {
        Worker worker = new Worker(cache, namespace, logs.size());
        workers.add(worker);
        logs.add(worker.log);
        if (logs.size() == 1) {
            worker.awaitThat("the accounts", history -> !history.all("read").isEmpty());
        }
    }

    /** So a cache that stores nothing fails, and so does one that does not recover. */
    private void awaitCommitsAndHitsOfEachKind() throws IOException {
        Map<Worker, History> starts = new LinkedHashMap<>();
        for (Worker worker : workers) {
            starts.put(worker, worker.history());
        }
        starts.forEach((worker, start) -> worker.awaitThat(
                "commits and hits",
                now -> now.all("committed").size() >= start.all("committed").size() + 10
                        && now.hits().get(0) >= start.hits().get(0) + 300
                        && now.hits().get(1) > start.hits().get(1)
                        && now.hits().get(2) > start.hits().get(2)));
    }

    @Test
    void noReadBreaksThePromise() throws Exception {
        for (int i = 0; i < 3; i++) {
            start("whatnot");
        }
        awaitCommitsAndHitsOfEachKind();
        for (int round = 0; round < Integer.getInteger("rounds", 1); round++) {
            // The first outlasts a reader's time-out, and the second a session.
            long pauseMillis = round % 2 == 0 ? 4_000 : 12_000;
            run("sh", "-c", "kill -STOP " + workers.get(0).process.pid());
            Thread.sleep(pauseMillis);
            run("sh", "-c", "kill -CONT " + workers.get(0).process.pid());
            workers.get(1).proxy.stall();
            Thread.sleep(16_000 - pauseMillis);
            workers.get(1).proxy.heal();
            workers.remove(0).close();
            start("whatnot");
            for (String command : List.of("kill", "restart")) {
                run("../../../scripts/cluster", command, "n" + (1 + round % 3));
                Thread.sleep(3_000);
            }
            awaitCommitsAndHitsOfEachKind();
        }

        assertThat(violations()).isEmpty();
    }

    @Test
    @Tag("control")
    void aLocalCacheDoes() throws Exception {
        start("jcache");
        start("jcache");
        awaitCommitsAndHitsOfEachKind();

        assertThat(violations()).anyMatch(each -> each.startsWith("stale") && !each.contains("SPRING"));
    }

    private static void run(String... command) throws Exception {
        assertThat(new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(Path.of("target", "command.log").toFile())
                        .start()
                        .waitFor())
                .as(String.join(" ", command))
                .isZero();
    }

    private List<String> violations() throws Exception {
        stopWorkers();
        Map<String, Integer> numbers = new HashMap<>();
        try (Connection connection = DriverManager.getConnection(Worker.DATABASE, "shop", "test");
                ResultSet rows = connection.createStatement().executeQuery("select stamp, changes from receipt")) {
            while (rows.next()) {
                numbers.put(rows.getString(1), rows.getInt(2));
            }
        }
        History history = new History(logs);
        List<String> violations = history.violations(numbers);
        long hits = 0;
        for (Path log : logs) {
            hits += new History(List.of(log))
                    .hits().stream().mapToLong(Long::longValue).sum();
        }
        System.out.printf(
                "%d reading transactions, %d commits, %d failures, %d hits, %d violations%n",
                history.all("read").size(),
                history.all("committed").size(),
                history.all("failed").size(),
                hits,
                violations.size());
        return violations;
    }
}
