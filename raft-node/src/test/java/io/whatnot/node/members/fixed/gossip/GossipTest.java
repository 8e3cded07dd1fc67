package io.whatnot.node.members.fixed.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.core.testing.TestSize;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Nodes find each other, and notice who is gone, over real connections. */
@Timeout(120)
final class GossipTest {
    private static final Logger LOG = LoggerFactory.getLogger(GossipTest.class);
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Node> nodes = new ArrayList<>();

    /** The part of a node that gossips. */
    private final class Node {
        final RaftRpcServer server;
        final RaftRpcClient client = new RaftRpcClient();
        final String self;
        private @Nullable Gossip gossip;

        Node(String cluster) throws IOException {
            server = new RaftRpcServer(cluster, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), threads);
            server.listen();
            self = "127.0.0.1:" + server.boundPort();
            client.configure(new RaftNodeOptions(cluster, self, null, false));
            nodes.add(this);
        }

        void start(String cluster, String... seeds) {
            Gossip begun = new Gossip(cluster, self, List.of(seeds), client);
            gossip = begun;
            server.registerProcessor(begun.processor());
            begun.start();
        }

        List<String> others() {
            return gossip == null ? List.of() : gossip.others();
        }

        void leave() {
            if (gossip != null) {
                gossip.close();
            }
        }

        /** As if its process were killed. */
        void vanish() {
            client.shutdown();
            server.shutdown();
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> {
            node.leave();
            node.vanish();
        });
        threads.shutdownNow();
    }

    private List<Node> start(int count) throws IOException {
        List<Node> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            started.add(new Node("shop"));
        }
        started.forEach(node -> node.start("shop", started.get(0).self));
        return started;
    }

    private void awaitOthers(List<Node> among, int count, String what) {
        long begun = System.nanoTime();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(among)
                        .allSatisfy(node -> assertThat(node.others()).hasSize(count)));
        LOG.info("{} after {} ms", what, (System.nanoTime() - begun) / 1_000_000);
    }

    @Test
    void nodesFindEachOtherFromOneSeedAndNoticeThatTheSeedIsGone() throws IOException {
        int count = TestSize.of(4, 10);
        List<Node> all = start(count);
        awaitOthers(all, count - 1, "each knows the others");

        all.get(0).vanish();

        awaitOthers(all.subList(1, count), count - 2, "nobody counts the killed one any more");
    }

    @Test
    void aNodeThatIsClosedBeforeItHasFoundAnybodyLeavesNoThread() throws IOException {
        Node seed = new Node("shop"); // does not gossip, so the other's beginning takes its whole time
        Node early = new Node("shop");
        early.start("shop", seed.self);

        early.leave();

        await().atMost(PATIENCE)
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("sc-cluster-" + early.self)));
    }

    @Test
    void aNodeWhoseSeedComesLaterFindsItThen() throws IOException {
        Node seed = new Node("shop");
        Node early = new Node("shop");
        early.start("shop", seed.self);
        await().during(Duration.ofSeconds(2)).until(() -> early.others().isEmpty());

        seed.start("shop", seed.self);

        awaitOthers(List.of(early, seed), 1, "the seed is known");
    }

    @Test
    void aNodeOfAnotherClusterIsNotFound() throws IOException {
        Node ours = new Node("shop");
        Node theirs = new Node("bank");
        ours.start("shop", theirs.self);
        theirs.start("bank", ours.self);

        await().during(Duration.ofSeconds(3))
                .until(() -> ours.others().isEmpty() && theirs.others().isEmpty());
    }

    @Test
    void whoLeavesInGoodOrderIsGoneAtOnce() throws IOException {
        List<Node> three = start(3);
        awaitOthers(three, 2, "each of three knows the others");

        three.get(2).leave();

        awaitOthers(three.subList(0, 2), 1, "nobody counts who left");
    }
}
