package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.raft.jraft.EarlyElection;
import io.whatnot.node.raft.jraft.JRaftFollower;
import io.whatnot.node.raft.jraft.JRaftGlobals;
import io.whatnot.node.raft.jraft.RaftProcessors;
import io.whatnot.node.raft.jraft.Voter;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import io.whatnot.node.raft.v1.RaftMessages.UsersOfNode;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower whose connection from the leader breaks hears the leader again at once, over the next one. */
@Timeout(60)
final class BrokenStreamTest {
    private static final String GROUP = "group";
    private static final long HELD = 2;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SystemScheduler scheduler = new SystemScheduler("broken-stream");
    private final RaftRpcClient leader = new RaftRpcClient();
    private final CompletableFuture<RpcRequestClosure> held = new CompletableFuture<>();
    private final CompletableFuture<WeakReference<String>> firstLeader = new CompletableFuture<>();

    @SuppressWarnings("NullAway.Init")
    private RaftRpcServer server;

    @SuppressWarnings("NullAway.Init")
    private Follower follower;

    /** Answers what it is sent at once, but for one request, as if that were still being written to the log. */
    private final class Follower extends NodeImpl {
        Follower(PeerId self) {
            super(GROUP, self);
        }

        @Override
        public RaftOptions getRaftOptions() {
            return new RaftOptions();
        }

        @Override
        public @Nullable Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
            firstLeader.complete(new WeakReference<>(request.getServerId()));
            if (request.getPrevLogIndex() == HELD) {
                held.complete(done);
                return null;
            }
            return answer(request.getPrevLogIndex());
        }
    }

    private static AppendEntriesResponse answer(long index) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(1)
                .setSuccess(true)
                .setLastLogIndex(index)
                .build();
    }

    @BeforeEach
    void start() throws Exception {
        server = new RaftRpcServer("test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), threads);
        server.listen();
        leader.configure(new RaftNodeOptions("test", "n1", null, false));
        JRaftGlobals.keepDescriptionsIn(folder.resolve("volatile")); // perhaps this is the first node of the process
        PeerId self = new PeerId("127.0.0.1", server.boundPort());
        NodeManager.getInstance().addAddress(self.getEndpoint());
        follower = new Follower(self);
        assertThat(NodeManager.getInstance().add(follower)).isTrue();
        Voter voter = new PlainVoter();
        RaftProcessors.register(
                server,
                threads,
                voter,
                new EarlyElection(
                        self.toString(),
                        new JRaftFollower(self.toString(), () -> null, voter, server, leader),
                        scheduler,
                        1_000),
                () -> false,
                List.of(new NodeLevels(
                        "n2",
                        FeatureLevel.NEWEST,
                        new HeapGauge(0, true, () -> 0),
                        () -> 0,
                        List::of,
                        leader,
                        UsersOfNode::getDefaultInstance)));
    }

    @AfterEach
    void stop() {
        NodeManager.getInstance().remove(follower);
        NodeManager.getInstance().removeAddress(follower.getNodeId().getPeerId().getEndpoint());
        leader.shutdown();
        server.shutdown();
        scheduler.close();
        threads.shutdownNow();
    }

    private CompletableFuture<Object> append(long index) throws RemotingException {
        return append(1, index);
    }

    /** Each term has another leader. */
    private CompletableFuture<Object> append(long term, long index) throws RemotingException {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId(GROUP)
                .setServerId("127.0.0.1:" + term)
                .setPeerId(follower.getNodeId().getPeerId().toString())
                .setTerm(term)
                .setPrevLogTerm(1)
                .setPrevLogIndex(index)
                .setCommittedIndex(0)
                .setData(ByteString.EMPTY)
                .build();
        leader.invokeAsync(
                endpoint(),
                request,
                new InvokeContext(),
                (result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                },
                30_000);
        return answer;
    }

    private Endpoint endpoint() {
        return follower.getNodeId().getPeerId().getEndpoint();
    }

    @Test
    void aFollowerKeepsNothingOfAFormerLeader() throws Exception {
        append(1, 1).get();
        leader.closeConnection(endpoint());
        append(2, 3).get();

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            System.gc();
            return firstLeader.get().get() == null;
        });
    }

    @Test
    void aFormerLeaderStillGetsItsAnswers() throws Exception {
        CompletableFuture<Object> old = append(1, HELD);
        append(2, 3).get();
        CompletableFuture<Object> late = append(1, 4);
        held.get().sendResponse(answer(HELD));

        assertThat(old.get()).isEqualTo(answer(HELD));
        assertThat(late.get()).isEqualTo(answer(4));
    }

    @Test
    void whatALeaderSendsOverANewStreamIsAnsweredThoughTheOldOneBrokeInTheMiddleOfItsWork() throws Exception {
        assertThat(append(1).get(10, TimeUnit.SECONDS)).isInstanceOf(AppendEntriesResponse.class);
        append(HELD);
        append(3);
        RpcRequestClosure unanswered = held.get(10, TimeUnit.SECONDS);

        leader.closeConnection(endpoint());
        CompletableFuture<Object> first = append(4);
        assertThat(first) // answers keep the order of requests
                .failsWithin(Duration.ofMillis(500))
                .withThrowableOfType(TimeoutException.class);
        unanswered.sendResponse(answer(HELD));
        CompletableFuture<Object> second = append(5);

        assertThat(first)
                .succeedsWithin(5, TimeUnit.SECONDS)
                .asInstanceOf(type(AppendEntriesResponse.class))
                .returns(4L, AppendEntriesResponse::getLastLogIndex);
        assertThat(second)
                .succeedsWithin(5, TimeUnit.SECONDS)
                .asInstanceOf(type(AppendEntriesResponse.class))
                .returns(5L, AppendEntriesResponse::getLastLogIndex);
    }
}
