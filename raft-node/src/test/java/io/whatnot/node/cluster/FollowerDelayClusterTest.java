package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How soon followers, and so their watchers, have a change that no other follows. */
@Tag("cluster")
@Timeout(120)
final class FollowerDelayClusterTest {
    private static final int CHANGES = 15;

    @Test
    void followersApplyASingleChangeLongBeforeTheNextHeartbeat(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.electionTimeout(4_000);
            cluster.startAll();
            int leader = cluster.awaitLeader();
            List<Long> delays = new ArrayList<>();
            try (NamespaceManager client = NamespaceManager.connect(cluster.endpoint(leader))) {
                Namespace namespace = client.namespace("shop");
                namespace.put("/a", Value.of("first"));
                for (int i = 0; i < CHANGES; i++) {
                    TimeUnit.MILLISECONDS.sleep(20);
                    namespace.put("/a", Value.of("x" + i));
                    long revision = cluster.node(leader).engine().state().revision();
                    long begin = System.nanoTime();
                    for (int node = 0; node < 3; node++) {
                        while (cluster.node(node).engine().state().revision() < revision) {
                            TimeUnit.MICROSECONDS.sleep(200);
                        }
                    }
                    delays.add(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begin));
                }
            }
            // Heartbeats are 400 ms apart. With them alone the median is about 200 ms.
            assertThat(delays.stream().sorted().toList().get(CHANGES / 2))
                    .as("the median in µs of %s", delays)
                    .isLessThan(80_000);
        }
    }
}
