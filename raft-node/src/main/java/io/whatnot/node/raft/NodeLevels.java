package io.whatnot.node.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.engine.base.ReplicatedLog.Memory;
import io.whatnot.core.engine.base.ReplicatedLog.NodeLevel;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.LevelRequest;
import io.whatnot.node.raft.v1.RaftMessages.LevelResponse;
import io.whatnot.node.raft.v1.RaftMessages.UsersOfNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges supported feature levels, memory sizes and stored ttls with other nodes. It queries all members, including learners.
 * Until members are known, it queries the nodes in the settings.
 */
public final class NodeLevels implements RpcProcessor<LevelRequest> {
    private static final long ANSWER_MILLIS = 1_000;
    private static final int TIMES = 4;
    private static final long PAUSE_MILLIS = 200;

    private final String name;
    private final int levelMax;
    private final HeapGauge heap;
    private final LongSupplier coveredRevision;
    private final Supplier<List<PeerId>> others;
    private final RaftRpcClient client;
    private final Supplier<UsersOfNode> users;

    public NodeLevels(
            String name,
            int levelMax,
            HeapGauge heap,
            LongSupplier coveredRevision,
            Supplier<List<PeerId>> others,
            RaftRpcClient client,
            Supplier<UsersOfNode> users) {
        this.name = name;
        this.levelMax = levelMax;
        this.heap = heap;
        this.coveredRevision = coveredRevision;
        this.others = others;
        this.client = client;
        this.users = users;
    }

    /** Reports the feature level of every other node, or the reason why it is unknown. */
    void ask(Consumer<List<NodeLevel>> told) {
        List<CompletableFuture<NodeLevel>> asked =
                others.get().stream().map(this::ask).toList();
        CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new)).thenRun(() -> {
            List<NodeLevel> levels = new ArrayList<>();
            asked.forEach(one -> levels.add(one.join()));
            told.accept(levels);
        });
    }

    private CompletableFuture<NodeLevel> ask(PeerId peer) {
        CompletableFuture<NodeLevel> asked = new CompletableFuture<>();
        ask(peer, 1, asked);
        return asked;
    }

    /** Retries, because a node that has just restarted may be unreachable until the channel reconnects. */
    private void ask(PeerId peer, int time, CompletableFuture<NodeLevel> asked) {
        Consumer<NodeLevel> answered = level -> {
            if (level.isKnown() || time == TIMES) {
                asked.complete(level);
            } else {
                client.timers().schedule(PAUSE_MILLIS, () -> ask(peer, time + 1, asked));
            }
        };
        String node = "the node at " + peer.getEndpoint();
        try {
            client.invokeAsync(
                    peer.getEndpoint(),
                    LevelRequest.getDefaultInstance(),
                    new InvokeContext(),
                    (response, failure) -> answered.accept(level(node, response, failure)),
                    ANSWER_MILLIS);
        } catch (RemotingException e) {
            answered.accept(NodeLevel.unknown(node, String.valueOf(e.getMessage())));
        }
    }

    private static NodeLevel level(String node, @Nullable Object response, @Nullable Throwable failure) {
        if (response instanceof LevelResponse answer && answer.getLevelMax() > 0) {
            NodeLevel level = NodeLevel.of(answer.getNode() + " (" + node + ")", answer.getLevelMax());
            return level.covering(answer.getCoveredRevision())
                    .withMemory(new Memory(answer.getHeapBytes(), answer.getLogBytes(), answer.getHeapUsedPercent()));
        }
        return NodeLevel.unknown(
                node, failure == null ? "the answer has an unexpected type" : String.valueOf(failure.getMessage()));
    }

    @Override
    public String interest() {
        return LevelRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, LevelRequest request) {
        Memory memory = heap.now();
        LevelResponse.Builder response = LevelResponse.newBuilder();
        if (request.getUsers()) {
            response.setUsers(users.get());
        }
        context.sendResponse(response.setNode(name)
                .setLevelMax(levelMax)
                .setHeapBytes(memory.heapBytes())
                .setLogBytes(memory.logBytes())
                .setHeapUsedPercent(memory.usedPercent())
                .setCoveredRevision(coveredRevision.getAsLong())
                .build());
    }
}
