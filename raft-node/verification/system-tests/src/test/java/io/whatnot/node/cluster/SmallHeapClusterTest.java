package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with a heap of 300 MB and default settings, filled with values. */
@Timeout(180)
@Tag("slow")
@StartsProcesses
final class SmallHeapClusterTest {
    private static final byte[] VALUE = new byte[20_000];
    private static final int TOGETHER = 100;
    /** Far more than fit: 600 MB. */
    private static final int PUTS_MAX = 30_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    @Tag("thorough")
    void nodesWithoutMemoryForMoreRefuseValuesAndGoOnServing() throws Exception {
        // G1, as a JVM takes it by itself on a machine of usual size.
        List<String> flags = List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx300m");
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, flags);
                NamespaceManager client = cluster.connect("filler")) {
            Namespace namespace = client.namespace("fill");
            int filled = fill(namespace);
            assertThat(filled).as("values of 20 KB").isGreaterThan(2_000);

            for (int node = 0; node < 3; node++) {
                assertThat(cluster.node(node).isAlive())
                        .as("n%d lives", node + 1)
                        .isTrue();
            }
            V1.StatusReply leader = cluster.status(cluster.awaitLeader()).orElseThrow();
            assertThat(leader.getStateBytesMax()).isLessThan(300L << 20);
            try (LeaseContext lease = namespace.lease("/0").acquire()) {
                assertThat(lease.isHeld()).isTrue();
            }
            assertThat(namespace.get("/0")).isPresent();
            CompletableFuture.allOf(IntStream.range(0, filled / 2)
                            .mapToObj(i -> namespace.deleteAsync("/" + i, Put.with()))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            await("there is room again").atMost(Duration.ofSeconds(60)).until(() -> {
                try {
                    namespace.put("/again", Value.of("x"));
                    return true;
                } catch (WhatnotException full) {
                    assertThat(full.code()).isEqualTo(ErrorCode.RESOURCE_EXHAUSTED);
                    return false;
                }
            });
        }
    }

    @Test
    void aHundredClientsThatNeverReadDoNotFillTheHeap() throws Exception {
        List<ManagedChannel> deaf = new ArrayList<>();
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, List.of("-Xmx300m"));
                NamespaceManager client = cluster.connect("reader")) {
            Namespace namespace = client.namespace("shop");
            for (int i = 0; i < 20; i++) {
                namespace.put("/large/" + i, Value.of(new byte[60_000], ""));
            }
            for (int i = 0; i < 100; i++) {
                deaf.add(RawClient.askingWithoutReading(cluster.endpoint(0), "shop", "/large"));
            }
            await("all but a few are cut off").atMost(Duration.ofSeconds(60)).until(() -> {
                assertThat(cluster.node(0).isAlive())
                        .as(cluster.node(0)::output)
                        .isTrue();
                return cluster.counter(0, "connections_cut_off") > 80;
            });
            assertThat(cluster.node(0).isAlive()).isTrue();
            namespace.put("/again", Value.of("x"));
        } finally {
            deaf.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Puts values until one is refused; tells how many were taken. */
    private static int fill(Namespace namespace) {
        for (int i = 0; i < PUTS_MAX; i += TOGETHER) {
            List<CompletableFuture<?>> puts = new ArrayList<>();
            for (int j = i; j < i + TOGETHER; j++) {
                puts.add(namespace.putAsync("/" + j, Value.of(VALUE, ""), Put.with()));
            }
            for (CompletableFuture<?> put : puts) {
                try {
                    put.join();
                } catch (CompletionException e) {
                    assertThat(e.getCause()).isInstanceOfSatisfying(WhatnotException.class, refused -> {
                        assertThat(refused.code()).as(refused.getMessage()).isEqualTo(ErrorCode.RESOURCE_EXHAUSTED);
                        assertThat(refused).hasMessageContaining("the cluster has no memory left");
                    });
                    return i;
                }
            }
        }
        throw new AssertionError("nothing was refused");
    }
}
