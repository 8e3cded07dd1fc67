package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** It needs processes of its own, because JRaft decides once in a process whether it pools its buffers. */
@Tag("slow")
@Timeout(300)
@StartsProcesses
final class AppendBuffersClusterTest {
    @Test
    void aLeaderKeepsNoBufferOfAnAnsweredAppend(@TempDir Path folder) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3);
                NamespaceManager client = cluster.connect("writer")) {
            client.namespace("shop").put("/large", Value.of("x".repeat(60_000)));
            NodeProcess leader = cluster.node(cluster.awaitLeader());

            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                List<String> histogram =
                        leader.jcmd("GC.class_histogram").lines().toList();
                assertThat(histogram).anyMatch(line -> line.startsWith("Total"));
                assertThat(histogram)
                        .filteredOn(line -> line.endsWith(ByteBufferCollector.class.getName()))
                        .isEmpty();
            });
        }
    }
}
