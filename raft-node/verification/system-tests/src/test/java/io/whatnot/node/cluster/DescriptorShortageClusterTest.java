package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that may open no file and no connection for a while works again without a restart. */
@Timeout(180)
@Tag("slow")
@StartsProcesses
final class DescriptorShortageClusterTest {
    @Test
    @Tag("slow")
    void clientsThatAreThereGoOnAndNewOnesAreServedAsSoonAsThereAreDescriptorsAgain(@TempDir Path folder)
            throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, List.of("-cp", jars(folder)))) {
            int leader = cluster.awaitLeader();
            int follower = (leader + 1) % 3;
            try (NamespaceManager present = cluster.connect("present")) {
                Namespace ns = present.namespace("shop");
                ns.put("/before", Value.of("1"));
                for (int node = 0; node < 3; node++) {
                    cluster.awaitCaughtUp(node, leader); // so the nodes have their connections to each other
                }
                for (int node : new int[] {leader, follower}) {
                    cluster.node(node).allowNoMoreDescriptors();
                }
                try (NamespaceManager late = cluster.connect("late", leader);
                        NamespaceManager atFollower = cluster.connect("late too", follower)) {
                    CompletableFuture<?> first = late.namespace("shop").putAsync("/late", Value.of("2"), Put.with());
                    CompletableFuture<?> second =
                            atFollower.namespace("shop").putAsync("/late too", Value.of("3"), Put.with());
                    for (int i = 0; i < 100; i++) {
                        ns.put("/during" + i, Value.of("4"));
                    }
                    assertThat(first).isNotDone();

                    for (int node : new int[] {leader, follower}) {
                        cluster.node(node).allowDescriptors();
                    }
                    first.get(30, TimeUnit.SECONDS);
                    second.get(30, TimeUnit.SECONDS);
                }
                assertThat(ns.exists("/late")).isTrue();
                assertThat(ns.exists("/late too")).isTrue();
            }
            for (int node = 0; node < 3; node++) {
                assertThat(cluster.node(node).isAlive()).isTrue();
            }
        }
    }

    @Test
    void aNodeThatMustWriteItsMetadataWaitsForADescriptor(@TempDir Path folder) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, List.of("-cp", jars(folder)))) {
            int leader = cluster.awaitLeader();
            int follower = (leader + 1) % 3;
            NodeProcess node = cluster.node(follower);
            cluster.awaitCaughtUp(follower, leader);
            node.allowNoMoreDescriptors();

            // Each node writes the longest ttl of a session, for as long as that session lives.
            Duration ttl = Duration.ofMinutes(5);
            try (NamespaceManager client =
                    NamespaceManager.builder().sessionTtl(ttl).connect(cluster.endpoint(leader))) {
                client.namespace("shop").put("/a", Value.of("1"));
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> !node.isAlive() || node.output().contains("Raise the limit of open files"));
                node.allowDescriptors();

                MetadataFile file = new MetadataFile(cluster.data(follower));
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> file.read().orElseThrow().longestTtlMillis() >= ttl.toMillis());
            }
            assertThat(node.isAlive()).as(node.output()).isTrue();
        }
    }

    /** The class path of this JVM, with a jar for each folder: to load a class from a folder takes a descriptor, and installed nodes have jars. */
    private static String jars(Path folder) {
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && Files.isDirectory(Path.of(entry))) {
                String file =
                        folder.resolve("classes" + entries.size() + ".jar").toString();
                assertThat(jar.run(System.out, System.err, "-c", "-0", "-f", file, "-C", entry, "."))
                        .isZero();
                entries.add(file);
            } else {
                entries.add(entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }
}
