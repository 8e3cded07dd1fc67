package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Caches of one value stay coherent, and serve it again, while the nodes change. */
@Tag("slow")
@Timeout(300)
final class CoherentCacheClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String KEY = "price";

    private final AtomicLong database = new AtomicLong();
    private final List<NamespaceManager> managers = new ArrayList<>();
    private final List<CoherentCache<String, Long>> caches = new ArrayList<>();

    @AfterEach
    void closeManagers() {
        managers.forEach(NamespaceManager::close);
    }

    private void add(NamespaceManager manager) {
        managers.add(manager);
        caches.add(CoherentCache.in(manager.namespace("shop"), "/prices").build(key -> database.get()));
    }

    /** Each cache writes once, while all have the value in their memory. */
    private void writeInTurns() throws InterruptedException {
        for (CoherentCache<String, Long> writer : caches) {
            awaitHits();
            write(writer);
        }
        awaitHits();
    }

    private void write(CoherentCache<String, Long> writer) throws InterruptedException {
        long written = writer.update(KEY, lease -> database.incrementAndGet());
        assertThat(caches).allSatisfy(cache -> assertThat(cache.get(KEY)).isEqualTo(written));
    }

    private void awaitHits() {
        await().atMost(PATIENCE)
                .until(() -> caches.stream().allMatch(cache -> cache.get(KEY).equals(cache.getIfPresent(KEY))));
    }

    @Test
    void serversLoseTheirLeaderAndThenTheirMemory(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            add(cluster.connect("one"));
            add(cluster.connect("two"));
            writeInTurns();

            cluster.stop(cluster.awaitLeader());
            write(caches.get(0));
            writeInTurns();

            cluster.stopAll();
            cluster.shortElections();
            cluster.startAll();
            write(caches.get(1));
            writeInTurns();
            closeManagers();
        }
    }

    @Test
    void theFirstInstanceOfAnElasticClusterLeaves() throws Exception {
        MemoryPlatform platform = new MemoryPlatform();
        String first = start(platform);
        writeInTurns();
        start(platform);
        start(platform);
        writeInTurns();

        managers.remove(0).close();
        platform.endpoints.remove(first);
        CoherentCache<String, Long> ofTheClosed = caches.remove(0);

        writeInTurns();
        assertThat(ofTheClosed.get(KEY)).isEqualTo(database.get());
    }

    private String start(MemoryPlatform platform) throws IOException {
        String endpoint = FreePorts.pairs(1).get(0);
        add(NamespaceManager.elastic("shop", platform.add(endpoint)));
        return endpoint;
    }
}
