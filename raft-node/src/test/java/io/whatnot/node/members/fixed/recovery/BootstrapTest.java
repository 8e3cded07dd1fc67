package io.whatnot.node.members.fixed.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.members.fixed.folder.MetadataFile;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import io.whatnot.node.raft.v1.RaftMessages.FoundingRequest;
import io.whatnot.node.raft.v1.RaftMessages.FoundingResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a founder tells the other founders. */
final class BootstrapTest {
    private static final String SELF = "127.0.0.1:1";

    private static final class Answers implements RpcContext {
        final Set<Object> all = ConcurrentHashMap.newKeySet();

        @Override
        public void sendResponse(Object response) {
            all.add(response);
        }

        @Override
        public Connection getConnection() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String getRemoteAddress() {
            return "127.0.0.1:2";
        }
    }

    @Test
    void aFirstSeedWithAnEmptyFolderJoinsTheClusterOfAnotherSeed(@TempDir Path folder) throws Exception {
        FoundingResponse member =
                FoundingResponse.newBuilder().setNonce(8).setInCluster(true).build();
        assertThat(startBeside(member, folder)).isEqualTo("joins");
    }

    @Test
    void aFirstSeedFoundsTheClusterOnceTheOtherSeedsHaveNone(@TempDir Path folder) throws Exception {
        assertThat(startBeside(FoundingResponse.newBuilder().setNonce(8).build(), folder))
                .isEqualTo("founds [" + SELF + "]");
    }

    /** What the first seed of a cluster with one voter does before gossip has found the second seed. */
    private static String startBeside(FoundingResponse secondSeed, Path folder) throws Exception {
        RaftRpcServer server =
                new RaftRpcServer("shop", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Runnable::run);
        server.registerProcessor(new RpcProcessor<FoundingRequest>() {
            @Override
            public void handleRequest(RpcContext context, FoundingRequest request) {
                context.sendResponse(secondSeed);
            }

            @Override
            public String interest() {
                return FoundingRequest.class.getName();
            }
        });
        server.listen();
        RaftRpcClient client = new RaftRpcClient();
        client.configure(new RaftNodeOptions("shop", "n1", null, false));
        MetadataStorage metadata =
                new MetadataStorage(new MetadataFile(folder), RaftMetadata.blank("shop", "n1", 7), why -> {});
        Founders founders = new GossipFounders(SELF, List.of(SELF, "127.0.0.1:" + server.boundPort()), 1, List::of);
        CompletableFuture<String> outcome = new CompletableFuture<>();
        try (SystemScheduler scheduler = new SystemScheduler("test")) {
            new Bootstrap(SELF, founders, metadata, client, scheduler, outcome::complete, () -> {})
                    .begin(
                            () -> outcome.complete(
                                    "founds " + metadata.metadata().founders().keySet()),
                            other -> outcome.complete("joins"));
            return outcome.get(60, TimeUnit.SECONDS);
        } finally {
            client.shutdown();
            server.shutdown();
        }
    }

    /** A founder that hears of a cluster without founders concludes that it has lost its disk, and stops. */
    @Test
    void aNodeThatIsAskedWhileItFoundsTheClusterNeverReportsAClusterWithoutFounders(@TempDir Path folder)
            throws InterruptedException {
        RaftMetadata blank = RaftMetadata.blank("shop", "n1", 7);
        MetadataStorage metadata = new MetadataStorage(new MetadataFile(folder), blank, why -> {});
        RaftRpcClient client = new RaftRpcClient();
        Answers answers = new Answers();
        try (SystemScheduler scheduler = new SystemScheduler("test")) {
            Bootstrap bootstrap = new Bootstrap(
                    SELF, Founders.fixed(SELF, List.of(SELF)), metadata, client, scheduler, why -> {}, () -> {});
            Thread asker = new Thread(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    bootstrap.handleRequest(answers, FoundingRequest.getDefaultInstance());
                }
            });
            asker.start();
            try {
                await().until(() -> !answers.all.isEmpty());
                for (int i = 0; i < 100; i++) {
                    assertThat(metadata.change(old -> blank)).isTrue();
                    assertThat(metadata.change(old -> blank.founding(Map.of(SELF, 7L))))
                            .isTrue();
                }
                await().until(() -> answers.all.size() > 1);
            } finally {
                asker.interrupt();
                asker.join();
            }
        } finally {
            client.shutdown();
        }
        FoundingResponse before = FoundingResponse.newBuilder().setNonce(7).build();
        FoundingResponse after =
                before.toBuilder().putFounders(SELF, 7).setInCluster(true).build();
        assertThat(answers.all).containsExactlyInAnyOrder(before, after);
    }
}
