package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Admin;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup and its restore on three nodes, of which one is killed. */
@Timeout(180)
@Tag("slow")
@StartsProcesses
final class RestoreClusterTest {
    private static final int ELEMENTS = 5_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void aRestoreGoesOnAfterTheLeaderWasKilled() throws Exception {
        Path file = folder.resolve("backup");
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3);
                NamespaceManager manager = cluster.connect("operator")) {
            Namespace shop = manager.namespace("shop");
            List<CompletableFuture<?>> puts = new ArrayList<>();
            for (int i = 0; i < ELEMENTS; i++) {
                puts.add(shop.putAsync("/items/" + i, Value.of("value " + i), Put.with()));
            }
            CompletableFuture.allOf(puts.toArray(CompletableFuture<?>[]::new)).get(60, TimeUnit.SECONDS);
            try (OutputStream out = Files.newOutputStream(file)) {
                assertThat(manager.admin().backup(out)).containsEntry("elements", ELEMENTS + 1L);
            }
            shop.deleteTree("/items");

            CompletableFuture<Admin.Restored> restored = new CompletableFuture<>();
            Thread restoring = new Thread(() -> {
                try {
                    restored.complete(manager.admin().restore(file));
                } catch (Throwable e) {
                    restored.completeExceptionally(e);
                }
            });
            restoring.start();
            await().atMost(Duration.ofSeconds(30)).until(() -> shop.exists("/items/10"));
            cluster.node(cluster.awaitLeader()).kill();

            assertThat(restored.get(60, TimeUnit.SECONDS).complete()).isTrue();
            assertThat(shop.children("/items")).hasSize(ELEMENTS);
        }
    }
}
