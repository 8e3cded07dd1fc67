package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.raft.transport.RaftMessageCodec;
import io.whatnot.node.raft.v1.RaftGrpc;
import io.whatnot.node.raft.v1.RaftMessages.Frame;
import io.whatnot.node.raft.v1.RaftMessages.LevelRequest;
import io.whatnot.node.raft.v1.RaftMessages.LevelResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes meet stand-ins that report their level as the first release does. */
final class FirstReleaseClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String LEVEL_REQUEST = LevelRequest.getDescriptor().getFullName();

    @Test
    void aClusterKeepsSuchANodeOutAndANodeAmongThemStops(@TempDir Path folder)
            throws IOException, InterruptedException {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.logOnDisk(true);
            cluster.startAll();
            cluster.stop(2);
            try (OldNode third = new OldNode(cluster.raft(2))) {
                await().atMost(PATIENCE).until(() -> third.requests.size() >= 3);
                try (NamespaceManager client = cluster.connect("ann")) {
                    client.namespace("n").put("/a", Value.of("1"));
                }
                assertThat(cluster.fatal(0)).isEmpty();
                assertThat(cluster.fatal(1)).isEmpty();

                cluster.stop(0);
                cluster.stop(1);
                try (OldNode second = new OldNode(cluster.raft(1))) {
                    cluster.start(0);
                    await().atMost(PATIENCE).until(() -> !cluster.fatal(0).isEmpty());

                    assertThat(cluster.fatal(0).get(0)).contains("run the first release", "stop all nodes");
                    assertThat(second.requests).containsOnly(LEVEL_REQUEST);
                    assertThat(third.requests).containsOnly(LEVEL_REQUEST);
                }
            }
        }
    }

    private static final class OldNode extends RaftGrpc.RaftImplBase implements AutoCloseable {
        /** The types of all requests that have come. */
        final Queue<String> requests = new ConcurrentLinkedQueue<>();

        private final Server server;

        OldNode(String endpoint) throws IOException {
            server = NettyServerBuilder.forAddress(Endpoints.address(endpoint))
                    .addService(this)
                    .build()
                    .start();
        }

        @Override
        public StreamObserver<Frame> exchange(StreamObserver<Frame> responses) {
            LevelResponse level =
                    LevelResponse.newBuilder().setNode("old").setLevelMax(8).build();
            return new StreamObserver<>() {
                @Override
                public void onNext(Frame frame) {
                    for (var message : frame.getMessagesList()) {
                        requests.add(message.getType());
                        if (message.getType().equals(LEVEL_REQUEST)) {
                            responses.onNext(Frame.newBuilder()
                                    .addMessages(RaftMessageCodec.encode(message.getId(), true, level))
                                    .build());
                        }
                    }
                }

                @Override
                public void onError(Throwable cancelled) {
                    // the other node ends the stream when it has the answer
                }

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }
}
