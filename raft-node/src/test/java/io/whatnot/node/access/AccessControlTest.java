package io.whatnot.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.config.ConfigReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Access control of a node, from its start to its end. */
@Timeout(60)
final class AccessControlTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void anAuditListenerMayCloseItAndAllRecordsAreWritten() throws Exception {
        CompletableFuture<AccessControl> made = new CompletableFuture<>();
        CompletableFuture<Duration> closed = new CompletableFuture<>();
        Path data = Files.createDirectory(folder.resolve("data"));
        Map<String, String> settings = Map.of(
                "cluster", "shop",
                "node", "n1",
                "nodes", "n1=127.0.0.1:1/127.0.0.1:2",
                "data", data.toString(),
                "tls.certificate", "node.pem",
                "tls.key", "node.key",
                "tls.authorities", "ca.pem",
                "access.administrators", "ada",
                "access.auditLog", folder.resolve("audit").toString());
        try (SystemScheduler scheduler = new SystemScheduler("test");
                Engine engine = new Engine(
                        new Engine.Options("shop", "127.0.0.1:1", 1_000),
                        new DirectLog(),
                        scheduler,
                        Runnable::run,
                        Runnable::run,
                        Wires.plain())) {
            AccessControl access = new AccessControl(ConfigReader.read(settings), engine, record -> {
                if (!closed.isDone()) {
                    long before = System.nanoTime();
                    made.join().close();
                    closed.complete(Duration.ofNanos(System.nanoTime() - before));
                }
            });
            access.gatekeeper().refused("10.0.0.1", new TokenException("the first"));
            access.gatekeeper().refused("10.0.0.2", new TokenException("the second"));
            made.complete(access);

            assertThat(closed.get()).isLessThan(Duration.ofSeconds(4));
            Path lock = folder.resolve("audit.0.lck");
            await().until(() -> !Files.exists(lock));
            assertThat(folder.resolve("audit.0")).content().contains("the first", "the second");
        }
    }
}
