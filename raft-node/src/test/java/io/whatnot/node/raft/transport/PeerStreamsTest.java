package io.whatnot.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.Endpoints;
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
    private static final PingRequest SLOW_PING =
            PingRequest.newBuilder().setSendTimestamp(1).build();

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Map<String, GrpcChannel> channels = new ConcurrentHashMap<>();
    private final List<RaftRpcServer> servers = new ArrayList<>();
    private final PeerStreams streams = new PeerStreams(
            scheduler,
            (endpoint, credentials, loop) -> channels.compute(
                    endpoint,
                    (same, old) -> old == null || old.isClosed()
                            ? Endpoints.channel(endpoint, Wires.options(null, scheduler::nanoTime))
                            : old));
    private final RaftNodeOptions options = new RaftNodeOptions("test", "n1", null, false);
    private final CompletableFuture<Runnable> lateAnswer = new CompletableFuture<>();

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
        GrpcChannel channel = Objects.requireNonNull(channels.get(departed));
        servers.get(0).shutdown();
        scheduler.stall(Duration.ofMinutes(2).toMillis());
        await().atMost(Duration.ofMinutes(1)).until(() -> ended.isOver() && channel.isAbandoned());

        ping(newcomer);

        assertThat(channel).matches(GrpcChannel::isClosed);
        assertThat(ping(quiet)).isSameAs(open);
    }

    @Test
    void anIdleChannelIsClosedAndTheNextRequestOpensAnother() throws Exception {
        options.closingIdleConnections(endpoint -> false);
        String node = startNode();
        for (int round = 0; round < 2; round++) {
            RaftStream stream = ping(node);
            scheduler.pass(30_000);
            assertThat(isClosed(node)).isFalse();

            scheduler.pass(5_000);

            assertThat(isClosed(node)).isTrue();
            await().until(stream::isOver);
            assertThat(scheduler.pending()).isZero();
        }
    }

    @Test
    void theChannelToTheLeaderStaysUntilAnotherNodeLeads() throws Exception {
        String node = startNode();
        List<String> leader = new ArrayList<>(List.of(node));
        options.closingIdleConnections(leader::contains);
        ping(node);
        scheduler.pass(120_000);
        assertThat(isClosed(node)).isFalse();

        leader.clear();
        scheduler.pass(5_000);

        assertThat(isClosed(node)).isTrue();
    }

    @Test
    void heartbeatsKeepTheStreamForEntriesOpen() throws Exception {
        options.closingIdleConnections(endpoint -> false);
        String node = startNode();
        RaftStream entries = ping(node);

        for (int i = 0; i < 6; i++) {
            ping(node, RaftStream.VOTE_LANE);
            scheduler.pass(20_000);
        }

        assertThat(ping(node)).isSameAs(entries);
    }

    @Test
    void aChannelIsNotIdleWhileARequestWaits() throws Exception {
        options.closingIdleConnections(endpoint -> false);
        String node = startNode();
        CompletableFuture<Object> answer = send(ping(node), SLOW_PING);
        Runnable respond = lateAnswer.get();
        ping(node); // otherwise the silence would start a probe

        scheduler.pass(120_000);
        respond.run();

        assertThat(answer.get()).isEqualTo(SLOW_PING);
    }

    private boolean isClosed(String endpoint) {
        return Objects.requireNonNull(channels.get(endpoint)).isClosed();
    }

    private RaftStream ping(String endpoint) throws Exception {
        return ping(endpoint, RaftStream.LOG_LANE);
    }

    private RaftStream ping(String endpoint, String lane) throws Exception {
        RaftStream stream = streams.to(endpoint, lane, options);
        assertThat(send(stream, PING).get()).isEqualTo(PING);
        return stream;
    }

    private static CompletableFuture<Object> send(RaftStream stream, PingRequest request) {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        stream.send(request, (result, failure) -> answer.complete(failure == null ? result : failure), Long.MAX_VALUE);
        return answer;
    }

    private String startNode() throws IOException {
        RaftRpcServer server =
                new RaftRpcServer("test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Runnable::run);
        server.registerProcessor(new RpcProcessor<PingRequest>() {
            @Override
            public void handleRequest(RpcContext context, PingRequest request) {
                if (request.equals(SLOW_PING)) {
                    lateAnswer.complete(() -> context.sendResponse(request));
                } else {
                    context.sendResponse(request);
                }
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
