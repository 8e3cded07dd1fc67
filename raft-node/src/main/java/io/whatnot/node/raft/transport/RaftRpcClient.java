package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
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
import io.whatnot.node.raft.CommitNotices;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's way to the Raft servers of the others: to each one stream for entries, in order, one for the parts of snapshots,
 * and, over a connection of its own, one for heartbeats and votes. Streams open when they are needed, and again when they
 * broke.
 */
public final class RaftRpcClient implements RpcClient {
    private static final Logger LOG = LoggerFactory.getLogger(RaftRpcClient.class);

    private static final long NOTICE_MILLIS = 1_000;

    /** One for heartbeats and votes and one for all else, to each node. */
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private final Map<String, RaftStream> streams = new ConcurrentHashMap<>();
    private final SystemScheduler scheduler = new SystemScheduler("whatnot-raft-timeouts");
    /** When the next look for requests whose time is up is due; there is one if a timer runs. */
    private long nextSweepNanos;

    private Scheduler.@Nullable Timer sweep;
    private @Nullable RaftNodeOptions options;
    private volatile boolean stopped;

    public void configure(RaftNodeOptions options) {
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
        RaftStream.ResponseHandler answer = answering(callback, mine.logOnDisk());
        if (message instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            answer = votes(mine).standing(to, vote.getTerm(), answer);
        }
        CommitNotices notices = mine.notices();
        if (notices != null && message instanceof AppendEntriesRequest append && append.getEntriesCount() > 0) {
            answer = noting(notices, endpoint, to, append, answer);
        }
        long deadlineNanos = scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        stream(lane, to, mine).send(message, answer, deadlineNanos);
        sweepAt(deadlineNanos);
    }

    private RaftStream.ResponseHandler noting(
            CommitNotices notices,
            Endpoint endpoint,
            String to,
            AppendEntriesRequest request,
            RaftStream.ResponseHandler answer) {
        notices.appending(to, request, notice -> notice(endpoint, notice));
        return (result, failure) -> {
            answer.complete(result, failure);
            if (result instanceof AppendEntriesResponse appended && appended.getSuccess()) {
                notices.acknowledged(to, request);
            }
        };
    }

    /** Whatever becomes of it: JRaft's next heartbeat says the same. */
    private void notice(Endpoint endpoint, AppendEntriesRequest notice) {
        try {
            invokeAsync(endpoint, notice, new InvokeContext(), (result, failure) -> {}, NOTICE_MILLIS);
        } catch (RemotingException e) {
            LOG.debug("{} could not be notified that entry {} is committed", endpoint, notice.getCommittedIndex(), e);
        }
    }

    /**
     * Looks for requests whose time is up, at that time at the latest. One timer serves all: nearly all requests are answered long
     * before, and a timer for each would wake a thread for each.
     */
    private synchronized void sweepAt(long nanos) {
        if (sweep != null) {
            if (nextSweepNanos - nanos <= 0) {
                return;
            }
            sweep.cancel();
        }
        nextSweepNanos = nanos;
        sweep = scheduler.schedule(
                Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - scheduler.nanoTime())) + 1, this::sweep);
    }

    private void sweep() {
        synchronized (this) {
            sweep = null;
        }
        long now = scheduler.nanoTime();
        long left = streams.values().stream()
                .mapToLong(stream -> stream.expire(now))
                .min()
                .orElse(Long.MAX_VALUE);
        if (left != Long.MAX_VALUE) {
            sweepAt(now + left);
        }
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

    private static VoteInterceptor votes(RaftNodeOptions mine) throws RemotingException {
        VoteInterceptor votes = mine.votes();
        if (votes == null) {
            throw new RemotingException("votes are not asked for here");
        }
        return votes;
    }

    /**
     * Gives JRaft its answer. That entries were appended it takes on the event loop, so that no other thread has to be woken: it
     * notes how far the node is, and sends the next entries. All else may take long, as does reading entries from the disk.
     */
    private static RaftStream.ResponseHandler answering(InvokeCallback callback, boolean logOnDisk) {
        Executor executor = callback.executor();
        return (result, failure) -> {
            boolean isShort = !logOnDisk && result instanceof AppendEntriesResponse appended && appended.getSuccess();
            if (executor == null || isShort) {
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
            ManagedChannel channel =
                    channels.computeIfAbsent(connection, absent -> PeerChannels.open(endpoint, mine.credentials()));
            channel.resetConnectBackoff();
            return RaftStream.open(channel, mine.cluster(), mine.node(), lane);
        });
    }
}
