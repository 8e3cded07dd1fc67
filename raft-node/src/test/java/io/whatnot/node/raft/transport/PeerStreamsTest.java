package io.whatnot.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.node.net.PeerChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class PeerStreamsTest {
    private static final PingRequest PING =
            PingRequest.newBuilder().setSendTimestamp(0).build();

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final List<RaftRpcServer> servers = new ArrayList<>();
    private final PeerStreams streams = new PeerStreams(
            scheduler, (endpoint, credentials, loop) -> channels.computeIfAbsent(endpoint, PeerChannels::open));

    @AfterEach
    void close() {
        streams.close();
        servers.forEach(RaftRpcServer::shutdown);
    }

    @Test
    void theChannelToADepartedNodeIsClosedAndThatToAQuietOneStays() throws Exception {
        String departed = startNode();
        String quiet = startNode();
        String newcomer = startNode();
        RaftStream ended = ping(departed);
        RaftStream open = ping(quiet);
        ManagedChannel channel = Objects.requireNonNull(channels.get(departed));
        servers.get(0).shutdown();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> ended.isOver() && channel.getState(false) == ConnectivityState.IDLE);
        scheduler.stall(Duration.ofMinutes(2).toMillis());

        ping(newcomer);

        assertThat(channel).matches(ManagedChannel::isShutdown);
        assertThat(ping(quiet)).isSameAs(open);
    }

    private RaftStream ping(String endpoint) throws Exception {
        RaftStream stream = streams.to(endpoint, RaftStream.LOG_LANE, new RaftNodeOptions("test", "n1", null, false));
        CompletableFuture<Object> answer = new CompletableFuture<>();
        stream.send(PING, (result, failure) -> answer.complete(failure == null ? result : failure), Long.MAX_VALUE);
        assertThat(answer.get()).isEqualTo(PING);
        return stream;
    }

    private String startNode() throws IOException {
        RaftRpcServer server =
                new RaftRpcServer("test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Runnable::run);
        server.registerProcessor(new RpcProcessor<PingRequest>() {
            @Override
            public void handleRequest(RpcContext context, PingRequest request) {
                context.sendResponse(request);
            }

            @Override
            public String interest() {
                return PingRequest.class.getName();
            }
        });
        server.listen();
        servers.add(server);
        return "127.0.0.1:" + server.boundPort();
    }
}
