package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application with far more tasks than the cluster can serve at once. */
@Timeout(300)
@Tag("slow")
@StartsProcesses
final class BusyApplicationClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private ProcessCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private NamespaceManager client;

    @SuppressWarnings("NullAway.Init")
    private Namespace shop;

    @SuppressWarnings("NullAway.Init")
    private LeaseContext lease;

    private void start(Duration sessionTtl) throws Exception {
        cluster = ProcessCluster.start(folder, 1, "--raft.log=memory");
        client = NamespaceManager.builder()
                .sessionTtl(sessionTtl)
                .requestTimeout(PATIENCE)
                .connect(cluster.endpoint(0));
        shop = client.namespace("shop");
        lease = shop.lease("/leader").acquire();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private static void inVirtualThreads(int count, IntFunction<Callable<Object>> task) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> result :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(task).toList())) {
                result.get();
            }
        }
    }

    @Test
    void aHundredThousandVirtualThreadsEachTakeALock() throws Exception {
        start(Duration.ofMinutes(1));
        inVirtualThreads(100_000, i -> () -> shop.lease("/orders/" + i).call(LeaseContext::token));

        assertThat(lease.isHeld()).isTrue();
        assertThat(cluster.status(0).orElseThrow().getLeases()).isEqualTo(1);
    }

    @Test
    void busyVirtualThreadsCostNoLease() throws Exception {
        start(Duration.ofSeconds(20)); // the tasks take 25 s or more
        int carriers = Runtime.getRuntime().availableProcessors();
        inVirtualThreads(25_000 * carriers, i -> () -> {
            shop.put("/jobs/" + i % 1_000, Value.of("begun"));
            for (long start = System.nanoTime(); System.nanoTime() - start < 1_000_000; ) {
                Thread.onSpinWait();
            }
            return shop.put("/jobs/" + i % 1_000, Value.of("done"));
        });

        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aLeaseSurvivesARestartWhileRequestsPileUp() throws Exception {
        start(Duration.ofMinutes(1));
        cluster.node(0).kill();
        List<CompletableFuture<Void>> pending = IntStream.range(0, 12_000)
                .mapToObj(i -> shop.lease("/orders/" + i).acquireAsync().thenCompose(LeaseContext::releaseAsync))
                .toList();
        cluster.restart(0);

        await().atMost(PATIENCE).until(() -> pending.stream().allMatch(CompletableFuture::isDone));
        assertThat(pending).noneMatch(CompletableFuture::isCompletedExceptionally);
        shop.put("/leader", Value.of("still"), Put.with().lease(lease));
    }
}
