package io.whatnot.node.raft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SystemScheduler;
import io.whatnot.node.net.PeerChannels;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A node's way to the Raft servers of the others: to each one stream for entries, in order, one for the parts of snapshots,
 * and, over a connection of its own, one for heartbeats and votes. Streams open when they are needed, and again when they
 * broke.
 */
final class RaftRpcClient implements RpcClient {
    /** One for heartbeats and votes and one for all else, to each node. */
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private final Map<String, RaftStream> streams = new ConcurrentHashMap<>();
    private final SystemScheduler scheduler = new SystemScheduler("whatnot-raft-timeouts");
    private @Nullable RaftNodeOptions options;
    private volatile boolean stopped;

    void configure(RaftNodeOptions options) {
        this.options = options;
    }

    @Override
    public boolean init(RpcOptions opts) {
        return true;
    }

    @Override
    public void shutdown() {
        stopped = true;
        streams.values().forEach(stream -> stream.fail("this node is stopping"));
        channels.values().forEach(ManagedChannel::shutdownNow);
        scheduler.close();
    }

    /** JRaft asks before it sends, and would wait for a ping where the answer is no; streams open by themselves. */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return !stopped;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return !stopped;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        for (String lane : new String[] {RaftStream.VOTE_LANE, RaftStream.LOG_LANE, RaftStream.FILE_LANE}) {
            RaftStream stream = streams.remove(lane + SnapshotSources.endpoint(endpoint));
            if (stream != null) {
                stream.fail("the connection is closed");
            }
        }
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        // replicators notice by themselves whether the other end answers
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, InvokeContext context, long timeoutMs)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> answer = new CompletableFuture<>();
        invokeAsync(
                endpoint,
                request,
                context,
                (result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                },
                timeoutMs);
        try {
            return answer.get(timeoutMs + 100, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(e);
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint, Object request, InvokeContext context, InvokeCallback callback, long timeoutMs)
            throws RemotingException {
        RaftNodeOptions mine = Objects.requireNonNull(options);
        Message message = request instanceof InstallSnapshotRequest offer
                ? SnapshotSources.withoutColons(offer)
                : (Message) request;
        String to = SnapshotSources.endpoint(endpoint);
        if (stopped) {
            throw new RemotingException("this node is stopping");
        }
        String lane = lane(message);
        RaftStream.Answer answer = answering(callback);
        if (message instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            answer = elections(mine).standing(to, vote.getTerm(), answer);
        }
        RaftStream.Pending pending = new RaftStream.Pending(answer);
        RaftStream stream = stream(lane, to, mine);
        long id = stream.send(message, pending);
        Scheduler.Timer timer = scheduler.schedule(
                timeoutMs,
                () -> stream.expire(
                        id, new InvokeTimeoutException("no answer from " + to + " within " + timeoutMs + " ms")));
        pending.timer = timer;
    }

    private static String lane(Message message) {
        if (message instanceof GetFileRequest) {
            return RaftStream.FILE_LANE;
        }
        // JRaft's heartbeats are appends without data; those that ask how far a node is have empty data.
        boolean isHeartbeat =
                message instanceof AppendEntriesRequest append && append.getEntriesCount() == 0 && !append.hasData();
        return isHeartbeat || message instanceof RequestVoteRequest ? RaftStream.VOTE_LANE : RaftStream.LOG_LANE;
    }

    private static Elections elections(RaftNodeOptions mine) throws RemotingException {
        Elections elections = mine.elections();
        if (elections == null) {
            throw new RemotingException("votes are not asked for here");
        }
        return elections;
    }

    private static RaftStream.Answer answering(InvokeCallback callback) {
        Executor executor = callback.executor();
        return (result, failure) -> {
            if (executor == null) {
                callback.complete(result, failure);
            } else {
                executor.execute(() -> callback.complete(result, failure));
            }
        };
    }

    /** After an unexpected exception, for want of a thread perhaps, a channel refuses all calls for ever. */
    private void replaceIfBroken(String connection) {
        ManagedChannel channel = channels.get(connection);
        if (channel != null
                && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
                && channels.remove(connection, channel)) {
            // Not here: it tells its other streams, and they may come back to the map of streams.
            scheduler.schedule(0, channel::shutdownNow);
        }
    }

    private RaftStream stream(String lane, String endpoint, RaftNodeOptions mine) {
        return streams.compute(lane + endpoint, (key, old) -> {
            if (old != null && !old.isOver()) {
                return old;
            }
            String connection = (lane.equals(RaftStream.VOTE_LANE) ? "votes to " : "data to ") + endpoint;
            if (old != null && old.isBroken()) {
                replaceIfBroken(connection);
            }
            ManagedChannel channel = channels.computeIfAbsent(connection, absent -> PeerChannels.open(endpoint));
            channel.resetConnectBackoff();
            return RaftStream.open(channel, mine.cluster(), mine.node(), lane);
        });
    }
}
