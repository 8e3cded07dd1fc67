package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.NodeStatus;
import io.whatnot.client.SubtreeCache;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.Endpoints;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client that runs for long follows the members of its cluster, and a cluster that is created anew. */
@Tag("slow")
@Timeout(240)
final class ClientsFollowClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    private final List<ServerSocket> silent = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        for (ServerSocket socket : silent) {
            socket.close();
        }
    }

    @Test
    void aClientDoesNotTryDepartedLearnersWhenItsLeaderGoes() throws Exception {
        cluster = TestCluster.startToGrow(folder, 3, 6, 0);
        try (NamespaceManager client =
                NamespaceManager.builder().sessionTtl(PATIENCE).connect(String.join(",", endpoints(3)))) {
            Namespace app = client.namespace("app");
            LeaseContext lock = app.lease("/job").acquire();
            SubtreeCache<String> cache = app.cache("/config", Value::text);
            for (int node = 3; node < 6; node++) {
                cluster.start(node);
                client.admin().addLearner(cluster.raft(node));
            }
            awaitMembers(client, endpoints(6));
            for (int node = 3; node < 6; node++) {
                client.admin().removeMember(cluster.raft(node));
                cluster.stop(node);
            }
            awaitMembers(client, endpoints(3));
            for (int node = 3; node < 6; node++) {
                listenSilently(cluster.endpoint(node));
            }

            cluster.stop(cluster.awaitLeader());

            app.put("/config/a", Value.of("new"));
            await().atMost(PATIENCE).until(() -> cache.contents().values().containsKey("/config/a"));
            assertThat(lock.isHeld()).isTrue();
            for (ServerSocket departed : silent) {
                assertThatThrownBy(departed::accept).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void aCacheAndAKeptElementFollowAClusterThatIsCreatedAnew() throws Exception {
        cluster = TestCluster.start(folder, 1);
        try (NamespaceManager client = cluster.connect("old")) {
            Namespace app = client.namespace("app");
            for (int i = 0; i < 50; i++) { // the new cluster stays below these revisions
                app.put("/config/a", Value.of("old"));
            }
            app.put("/config/gone", Value.of("old"));
            SubtreeCache<String> cache = app.cache("/config", Value::text);
            app.keep("/services/one", Value.of("up"));
            LeaseContext lock = app.lease("/job").acquire();

            cluster.stop(0);
            cluster.emptyDisk(0);
            cluster.startAll();

            try (NamespaceManager operator = cluster.connect("new")) {
                Namespace anew = operator.namespace("app");
                anew.put("/config/a", Value.of("new"));
                await().atMost(PATIENCE).untilAsserted(() -> {
                    assertThat(cache.contents().values()).isEqualTo(Map.of("/config/a", "new"));
                    assertThat(anew.exists("/services/one")).isTrue();
                    assertThat(lock.isHeld()).isFalse();
                });
            }
        }
    }

    private List<String> endpoints(int count) {
        return IntStream.range(0, count).mapToObj(cluster::endpoint).toList();
    }

    /** Waits until all running nodes report exactly these members, and the client knows no others. */
    private void awaitMembers(NamespaceManager client, List<String> members) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(cluster.running())
                    .allSatisfy(node -> assertThat(node.status().getLeader().getMembersList())
                            .containsExactlyInAnyOrderElementsOf(members));
            assertThat(client.nodes()).extracting(NodeStatus::endpoint).containsExactlyInAnyOrderElementsOf(members);
        });
    }

    /** Lets connections succeed and never answers, like the address of a deleted machine behind a proxy. */
    private void listenSilently(String endpoint) throws IOException {
        ServerSocket socket = new ServerSocket();
        silent.add(socket);
        socket.setReuseAddress(true);
        socket.setSoTimeout(1);
        socket.bind(Endpoints.address(endpoint));
    }
}
