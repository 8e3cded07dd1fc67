package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.testing.StartsProcesses;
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

/**
 * What a command costs a leader in entries of the log and in context switches. Rates differ from machine to machine and from run to run;
 * these hardly do, and show when batches fall apart or a thread is woken for each command.
 */
@Tag("benchmark")
@Timeout(300)
@StartsProcesses
final class WorkPerCommandClusterTest {
    private static final int WORKERS = 64;
    private static final long COMMANDS = 50_000;

    private volatile boolean over;

    @Test
    void manyCommandsShareAnEntryAndFewWakeAThread(@TempDir Path folder) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, ProcessCluster.SHORT_ELECTIONS)) {
            int leader = cluster.awaitLeader();
            try (NamespaceManager client = cluster.connect("workers")) {
                Namespace namespace = client.namespace("shop");
                List<CompletableFuture<Void>> workers = new ArrayList<>();
                for (int worker = 0; worker < WORKERS; worker++) {
                    workers.add(lockAgainAndAgain(namespace, "/worker-" + worker));
                }
                V1.StatusReply before = statusAfter(COMMANDS, cluster, leader);
                V1.StatusReply after = statusAfter(2 * COMMANDS, cluster, leader);
                over = true;
                CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new))
                        .get(30, TimeUnit.SECONDS);

                double commands = difference(before, after, "requests_applied");
                assertThat(after.getRole()).isEqualTo("leader");
                assertThat(commands).isGreaterThan(1_000);
                System.out.printf(
                        "%.0f commands, %.1f an entry, %.2f context switches each%n",
                        commands,
                        commands / difference(before, after, "entries_applied"),
                        difference(before, after, "process_context_switches") / commands);
                assertThat(commands / difference(before, after, "entries_applied"))
                        .as("commands an entry")
                        .isGreaterThan(4);
                assertThat(difference(before, after, "process_context_switches") / commands)
                        .as("context switches a command")
                        .isLessThan(2);
            }
        }
    }

    private static V1.StatusReply statusAfter(long commands, ProcessCluster cluster, int node) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> cluster.counter(node, "requests_applied") >= commands);
        return cluster.status(node).orElseThrow();
    }

    private CompletableFuture<Void> lockAgainAndAgain(Namespace namespace, String path) {
        return namespace
                .lease(path)
                .acquireAsync()
                .thenCompose(lease -> lease.releaseAsync())
                .thenCompose(released ->
                        over ? CompletableFuture.completedFuture(null) : lockAgainAndAgain(namespace, path));
    }

    private static double difference(V1.StatusReply before, V1.StatusReply after, String counter) {
        return after.getCountersOrThrow(counter) - before.getCountersOrThrow(counter);
    }
}
