package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.node.net.NodeTransport;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class RaftPortTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final PingRequest PING =
            PingRequest.newBuilder().setSendTimestamp(0).build();
    private static final AppendEntriesRequest HEARTBEAT = AppendEntriesRequest.newBuilder()
            .setGroupId("test")
            .setServerId("leader:1")
            .setPeerId("follower:1")
            .setTerm(1)
            .setPrevLogTerm(0)
            .setPrevLogIndex(0)
            .setCommittedIndex(0)
            .build();

    private final Map<String, String> addresses = new HashMap<>();
    private final List<String> lostAConnection = new CopyOnWriteArrayList<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();

    @AfterEach
    void close() {
        closers.forEach(Runnable::run);
    }

    @Test
    void ofItsIdleConnectionsAFollowerKeepsOnlyThatToTheLeader() throws Exception {
        RaftRpcClient leader = start("leader", false);
        RaftRpcClient follower = start("follower", true);
        start("other", false);

        send(leader, "follower", HEARTBEAT);
        send(follower, "leader", PING);
        send(follower, "other", PING);

        await().atMost(PATIENCE)
                .during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(lostAConnection).containsExactly("other"));
    }

    private static void send(RaftRpcClient from, String to, Object request) throws Exception {
        assertThat(from.invokeSync(new Endpoint(to, 1), request, new InvokeContext(), PATIENCE.toMillis()))
                .isEqualTo(PING);
    }

    private RaftRpcClient start(String name, boolean closesIdleConnections) throws IOException {
        String address = FreePorts.endpoints(1).get(0);
        addresses.put(name + ":1", address);
        RaftPort port = new RaftPort("test", address, NodeTransport.PLAIN_TEXT, false);
        closers.push(port::close);
        port.redirect(endpoint -> addresses.getOrDefault(endpoint, endpoint));
        if (closesIdleConnections) {
            port.closeIdleConnections();
        }
        port.server().registerProcessor(new Responder(PingRequest.class.getName()));
        port.server().registerProcessor(new Responder(AppendEntriesRequest.class.getName()));
        port.server().registerConnectionClosedEventListener((remote, connection) -> lostAConnection.add(name));
        port.listen("");
        RaftRpcClient client = port.newClient(name);
        closers.push(client::shutdown);
        return client;
    }

    private record Responder(String interest) implements RpcProcessor<Object> {
        @Override
        public void handleRequest(RpcContext context, Object request) {
            context.sendResponse(PING);
        }
    }
}
