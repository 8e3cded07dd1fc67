package io.whatnot.node.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.Endpoints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Which connections the instances of a healthy service have, and what they log. */
@Timeout(300)
final class InstanceConnectionsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final TestDatabase database = new TestDatabase();
    private final Map<String, NamespaceManager> running = new LinkedHashMap<>();

    InstanceConnectionsTest() throws SQLException {}

    @AfterEach
    void close() throws SQLException {
        running.values().stream()
                .map(manager -> CompletableFuture.runAsync(manager::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        database.close();
    }

    /** Returns when it has taken a lock, and is ready. */
    private NamespaceManager start(String endpoint) throws InterruptedException {
        NamespaceManager manager = NamespaceManager.builder()
                .cluster("shop")
                .requestTimeout(PATIENCE)
                .withPeers(database.peers(database.pool()))
                .withAddress(endpoint)
                .build();
        running.put(endpoint, manager);
        manager.namespace("app").lease("/job").acquire().close();
        await().atMost(PATIENCE).until(() -> manager.readiness().isReady());
        return manager;
    }

    private void stop(String endpoint) {
        Objects.requireNonNull(running.remove(endpoint)).close();
    }

    /** Those that a port of this machine has accepted, and that are open. */
    private static long connectionsTo(int port) throws IOException {
        long count = 0;
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                count += Files.readAllLines(table).stream()
                        .filter(line -> line.matches("\\s*\\d+: \\w+:%04X \\S+ 01 .*".formatted(port)))
                        .count();
            }
        }
        return count;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anInstanceCallsItselfWithoutASocketAndVotersKeepConnectionsToEachOther() throws Exception {
        List<String> endpoints = FreePorts.pairs(3);
        Namespace app = start(endpoints.get(0)).namespace("app");
        BlockingQueue<Value> messages = new LinkedBlockingQueue<>();
        app.topic("/news").subscribe(messages::add, () -> {});
        Value large = Value.of("x".repeat(60_000));
        IntStream.range(0, 100)
                .mapToObj(number -> app.topic("/news").publishAsync(large))
                .toList()
                .forEach(CompletableFuture::join);
        await().atMost(PATIENCE).until(() -> messages.size() == 100);
        assertThat(connectionsTo(Endpoints.port(endpoints.get(0)))).isZero();

        start(endpoints.get(1));
        start(endpoints.get(2));
        for (String endpoint : endpoints) {
            int port = Endpoints.port(endpoint);
            // From each of the others: its client and its forwarded requests; votes, entries, check-ins and the rest.
            await().atMost(PATIENCE).until(() -> connectionsTo(port) >= 4 && connectionsTo(port + 1) >= 8);
        }
    }

    @Test
    @Tag("slow")
    void aStartARestartAndARollingUpdateLogNoWarning() throws Exception {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream usual = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            List<String> endpoints = FreePorts.pairs(6);
            for (String endpoint : endpoints.subList(0, 3)) {
                start(endpoint);
            }
            stop(endpoints.get(1));
            start(endpoints.get(1));
            for (int old = 0; old < 3; old++) {
                start(endpoints.get(3 + old));
                stop(endpoints.get(old));
            }
        } finally {
            System.setErr(usual);
            usual.print(log.toString(StandardCharsets.UTF_8));
        }

        assertThat(log.toString(StandardCharsets.UTF_8).lines())
                .anyMatch(line -> line.contains("A new cluster begins"))
                .noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
    }
}
