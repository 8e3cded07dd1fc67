package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.testing.proxy.FaultyProxy;
import io.whatnot.core.wire.GrpcWire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A NAT forgets all connections and notifies nobody. New connections work. */
@Tag("slow")
@StartsProcesses
class SilentConnectionsClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final FaultyProxy proxy = new FaultyProxy();

    @AfterEach
    void closeProxy() {
        proxy.close();
    }

    private TestCluster start(Path folder, int size) throws IOException {
        TestCluster cluster = TestCluster.of(folder, size);
        cluster.shortElections();
        cluster.behind(proxy);
        cluster.startAll();
        return cluster;
    }

    private static NamespaceManager connectOnlyTo(String endpoint) {
        return NamespaceManager.builder()
                .followLeader(false)
                .requestTimeout(PATIENCE)
                .connect(endpoint);
    }

    @Test
    void anIdleClientKeepsItsLockAndItsCacheGoesOn(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = start(folder, 1);
                NamespaceManager client = connectOnlyTo(cluster.endpoint(0))) {
            Namespace app = client.namespace("app");
            app.put("/config/a", Value.of("before"));
            SubtreeCache<String> cache = app.cache("/config", Value::text);
            LeaseContext lease = app.lease("/lock").acquire();

            proxy.silenceConnections();
            try (NamespaceManager other = connectOnlyTo(cluster.endpoint(0))) {
                other.namespace("app").put("/config/a", Value.of("after"));
            }

            await().during(Duration.ofSeconds(12)).atMost(PATIENCE).until(lease::isHeld); // longer than the ttl
            await().atMost(PATIENCE).until(() -> cache.get("/config/a").equals(Optional.of("after")));
            app.put("/config/b", Value.of("written"));
            await().atMost(PATIENCE).until(() -> proxy.open() <= 2); // the requests' and the watches'
        }
    }

    @Test
    void aStatusCallIsAnsweredOnANewConnection(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = start(folder, 1);
                GrpcWire wire = Wires.plain()) {
            wire.status(cluster.endpoint(0)).get(60, TimeUnit.SECONDS);
            proxy.silenceConnections();
            assertThat(wire.status(cluster.endpoint(0))
                            .get(60, TimeUnit.SECONDS)
                            .getNode())
                    .isEqualTo("n1");
        }
    }

    @Test
    void threeNodesServeAgainAndAClientOfAFollowerKeepsItsLock(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = start(folder, 3);
                NamespaceManager client = connectOnlyTo(cluster.endpoint((cluster.awaitLeader() + 1) % 3))) {
            Namespace app = client.namespace("app");
            LeaseContext lease = app.lease("/lock").acquire();
            for (int round = 0; round < 3; round++) {
                proxy.silenceConnections();
                long start = System.nanoTime();
                app.put("/round", Value.of("" + round));
                assertThat(app.get("/round")).isPresent();
                System.out.println("a write and a read took " + (System.nanoTime() - start) / 1_000_000 + " ms, term "
                        + cluster.node(0).status().getTerm());
                cluster.awaitSameState();
            }
            await().during(Duration.ofSeconds(12)).atMost(PATIENCE).until(lease::isHeld);
        }
    }

    /** Each write needs both nodes, and the first node knows the second only by its name. */
    @Test
    void aNodeWhoseMachineVanishesIsFoundAtTheNewAddressOfItsName(@TempDir Path folder) throws Exception {
        List<String> own = FreePorts.endpoints(4);
        int clientPort = FreePorts.port("127.0.0.2");
        int raftPort = FreePorts.port("127.0.0.2");
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 second.test\n");
        String nodes =
                "n1=%s/%s,n2=second.test:%d/second.test:%d".formatted(own.get(0), own.get(1), clientPort, raftPort);
        try (FaultyProxy moved = new FaultyProxy();
                NodeProcess first = startProcess(hosts, "n1", nodes, own.get(0), own.get(1));
                NodeProcess second = startProcess(hosts, "n2", nodes, own.get(2), own.get(3));
                NamespaceManager client = connectOnlyTo(own.get(0))) {
            proxy.forward("127.0.0.2:" + clientPort, own.get(2));
            proxy.forward("127.0.0.2:" + raftPort, own.get(3));
            moved.forward("127.0.0.3:" + clientPort, own.get(2));
            moved.forward("127.0.0.3:" + raftPort, own.get(3));
            Namespace app = client.namespace("app");
            app.put("/where", Value.of("old"));

            proxy.vanish();
            int attempts = proxy.accepted();
            app.putAsync("/where", Value.of("nowhere"), Put.with());
            await().atMost(PATIENCE).until(() -> proxy.accepted() > attempts); // the old address is in the cache
            Files.writeString(hosts, "127.0.0.3 second.test\n");

            long start = System.nanoTime();
            app.put("/where", Value.of("new"));
            System.out.println("the write after the move took " + (System.nanoTime() - start) / 1_000_000 + " ms");
            assertThat(moved.accepted()).isPositive();
            assertThat(first.isAlive() && second.isAlive()).isTrue();
        }
    }

    private static NodeProcess startProcess(Path hosts, String node, String nodes, String client, String raft)
            throws IOException {
        return NodeProcess.start(
                hosts.resolveSibling(node + ".log"),
                NodeProcess.class,
                List.of("-Djdk.net.hosts.file=" + hosts),
                List.of(
                        "--cluster=test",
                        "--node=" + node,
                        "--data=" + hosts.resolveSibling(node),
                        "--nodes=" + nodes,
                        "--listen.client=" + client,
                        "--listen.raft=" + raft,
                        "--insecure=true"));
    }
}
