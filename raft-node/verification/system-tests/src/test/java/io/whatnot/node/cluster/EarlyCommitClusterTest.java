package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.proxy.FaultyProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 0 leads, and the acknowledgements of its followers are held back. Its entries and the clients' calls pass. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // each test starts its own cluster
final class EarlyCommitClusterTest {
    private static final int ELECTION_MILLIS = 600_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration A_WHILE = Duration.ofMillis(500);

    @TempDir
    Path folder;

    private final FaultyProxy proxy = new FaultyProxy();
    private TestCluster cluster;
    private NamespaceManager atLeader;
    private NamespaceManager atFollower;

    private void start(int nodes) throws IOException, InterruptedException {
        cluster = TestCluster.of(folder, nodes);
        cluster.behind(proxy);
        cluster.electionTimeout(ELECTION_MILLIS);
        cluster.firstLeader(0);
        cluster.startAll();
        assertThat(cluster.awaitLeader()).isZero();
        atLeader = connect(0);
        atFollower = connect(1);
        await().atMost(PATIENCE)
                .until(() -> cluster.running().stream()
                        .allMatch(node -> node.engine().state().revision() == revisionAt(0)));
        List<String> followers =
                IntStream.range(1, nodes).mapToObj(cluster::raft).toList();
        proxy.impose((from, to, link) -> {
            if (followers.contains(from)) {
                link.stall();
            }
        });
    }

    private NamespaceManager connect(int node) throws InterruptedException {
        NamespaceManager client = NamespaceManager.builder()
                .requestTimeout(PATIENCE)
                .sessionTtl(Duration.ofMinutes(5))
                .followLeader(false)
                .connect(cluster.endpoint(node));
        shop(client).put("/a", Value.of("old"));
        return client;
    }

    private static Namespace shop(NamespaceManager client) {
        return client.namespace("shop");
    }

    private static CompletableFuture<String> read(NamespaceManager client) {
        return shop(client)
                .getAsync("/a", Consistency.LINEARIZABLE)
                .thenApply(found -> found.orElseThrow().value().text());
    }

    private long revisionAt(int node) {
        return cluster.node(node).engine().state().revision();
    }

    @AfterEach
    void stop() throws Exception {
        proxy.heal();
        atLeader.close();
        atFollower.close();
        cluster.close();
        proxy.close();
    }

    @Test
    void aFollowerOfThreeAnswersBeforeTheLeaderKnows() throws Exception {
        start(3);

        long written = shop(atFollower).put("/a", Value.of("new")).revision().value();

        assertThat(revisionAt(0)).isLessThan(written);
        assertThat(read(atFollower).get()).as("it needs no heartbeats").isEqualTo("new");
        CompletableFuture<String> atTheLeader = read(atLeader);
        await().during(A_WHILE).until(() -> !atTheLeader.isDone());
        proxy.heal();
        assertThat(atTheLeader.get()).isEqualTo("new");
    }

    @Test
    void aFollowerOfFiveWaitsForTheLeader() throws Exception {
        start(5);
        long before = revisionAt(1);

        CompletableFuture<?> written = shop(atFollower).putAsync("/a", Value.of("new"), Put.with());
        CompletableFuture<String> read = read(atFollower);

        await().during(A_WHILE).until(() -> !written.isDone() && !read.isDone() && revisionAt(1) == before);
        proxy.heal();
        written.get();
        assertThat(read(atLeader).get()).isEqualTo("new");
    }
}
