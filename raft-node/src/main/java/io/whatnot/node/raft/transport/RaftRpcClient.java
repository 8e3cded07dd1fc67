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
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.net.PeerChannels;
import io.whatnot.node.net.PeerLoop;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The client for the Raft servers of other nodes. It has three streams to each node: for entries, in order; for
 * snapshot chunks; and, on a separate connection, for heartbeats and votes. Streams open on demand, and reopen after a
 * failure. The channels replace dead connections.
 */
public final class RaftRpcClient implements RpcClient {
    private final PeerLoop loops = new PeerLoop();
    private final PeerStreams streams = new PeerStreams(
            loops,
            (endpoint, credentials, log) -> log == null
                    ? PeerChannels.open(endpoint, credentials, loops)
                    : PeerChannels.open(endpoint, credentials, log));
    /** The time of the next check for expired requests. Valid only while the timer is set. */
    private long nextSweepNanos;

    private Scheduler.@Nullable Timer sweep;
    private @Nullable RaftNodeOptions options;
    private volatile boolean stopped;

    public void configure(RaftNodeOptions options) {
        this.options = options;
    }

    /** Opens the stream for ordinary requests to a node ahead of the need, or keeps it from being closed as idle. */
    public void keepConnection(Endpoint endpoint) {
        keep(endpoint, RaftStream.LOG_LANE);
    }

    /** The same for votes and heartbeats. */
    public void keepConnectionForVotes(Endpoint endpoint) {
        keep(endpoint, RaftStream.VOTE_LANE);
    }

    private void keep(Endpoint endpoint, String lane) {
        RaftNodeOptions mine = options;
        if (mine != null && !stopped) {
            streams.to(mine.redirect(SnapshotSources.endpoint(endpoint)), lane, mine);
        }
    }

    /** Runs short tasks on an event loop, until this client is shut down. */
    public Scheduler timers() {
        return loops;
    }

    @Override
    public boolean init(RpcOptions opts) {
        return true;
    }

    @Override
    public void shutdown() {
        stopped = true;
        streams.close();
        loops.close();
    }

    /** Returns true until shutdown, as streams open on demand. On false, JRaft would wait for a ping before sending. */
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
        String named = SnapshotSources.endpoint(endpoint);
        streams.end(options == null ? named : options.redirect(named));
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
        if (mine.isSilent()) {
            throw new RemotingException("this node hangs, and leaves the lead to another");
        }
        if (message instanceof RequestVoteRequest vote && vote.getPreVote() && !mine.isReadyToLead()) {
            throw new RemotingException("this node asks for votes when it has applied its log");
        }
        String lane = lane(message);
        RaftStream.ResponseHandler answer = answering(message, callback, mine);
        if (message instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            answer = votes(mine).standing(to, vote.getTerm(), answer);
        }
        if (message instanceof AppendEntriesRequest append && append.getEntriesCount() > 0) {
            AppendEntriesRequest sent = mine.outgoing(append);
            CommitNotices notices = mine.notices();
            if (notices != null && CommitNotices.isNeededAfter(sent)) {
                answer = noting(notices, to, sent, answer);
            }
            message = sent;
        }
        RaftStream stream = streams.to(mine.redirect(to), lane, mine);
        if (message instanceof InstallSnapshotRequest) {
            sendAfterPing(stream, message, answer, mine.getRpcDefaultTimeout(), timeoutMs);
        } else {
            send(stream, message, answer, timeoutMs);
        }
    }

    private void send(RaftStream stream, Message message, RaftStream.ResponseHandler answer, long timeoutMillis) {
        long deadlineNanos = loops.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        stream.send(message, answer, deadlineNanos);
        sweepAt(deadlineNanos);
    }

    /**
     * Offers a snapshot only to a node that answers now. An offer is valid for minutes, so a node that was paused would
     * load an outdated snapshot, and then need another. If the ping fails, JRaft tries again with its latest snapshot.
     */
    private void sendAfterPing(
            RaftStream stream, Message offer, RaftStream.ResponseHandler answer, long pingMillis, long offerMillis) {
        RaftStream.ResponseHandler afterPing = (pong, failure) -> {
            if (failure == null) {
                send(stream, offer, answer, offerMillis);
            } else {
                answer.complete(null, failure);
            }
        };
        send(stream, PingRequest.newBuilder().setSendTimestamp(0).build(), afterPing, pingMillis);
    }

    private RaftStream.ResponseHandler noting(
            CommitNotices notices, String to, AppendEntriesRequest request, RaftStream.ResponseHandler answer) {
        notices.appending(request.getPeerId(), request, notice -> notice(to, notice));
        return (result, failure) -> {
            answer.complete(result, failure);
            if (result instanceof AppendEntriesResponse appended && appended.getSuccess()) {
                notices.acknowledged(request.getPeerId(), request);
            }
        };
    }

    /**
     * A lost notice does no harm: JRaft's next heartbeat carries the same information. It travels with the entries, so
     * that it wakes no other loop on either node. It asks for an answer, because silence would start a probe.
     */
    private void notice(String to, AppendEntriesRequest notice) {
        if (!stopped) {
            RaftNodeOptions mine = Objects.requireNonNull(options);
            RaftStream stream = streams.to(mine.redirect(to), RaftStream.LOG_LANE, mine);
            send(stream, notice, (result, failure) -> {}, mine.getRpcDefaultTimeout());
        }
    }

    /**
     * Schedules a check for expired requests, no later than the given time. All requests share one timer: nearly all
     * are answered long before their deadline, and separate timers would wake a thread for each request.
     */
    private synchronized void sweepAt(long nanos) {
        if (sweep != null) {
            if (nextSweepNanos - nanos <= 0) {
                return;
            }
            sweep.cancel();
        }
        nextSweepNanos = nanos;
        sweep = loops.schedule(Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - loops.nanoTime())) + 1, this::sweep);
    }

    private void sweep() {
        synchronized (this) {
            sweep = null;
        }
        long now = loops.nanoTime();
        long left = streams.expire(now);
        if (left != Long.MAX_VALUE) {
            sweepAt(now + left);
        }
    }

    private static String lane(Message message) {
        if (message instanceof GetFileRequest) {
            return RaftStream.FILE_LANE;
        }
        // JRaft's heartbeats are appends without data. Its probes for a follower's position have empty data.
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
     * Passes responses to JRaft. A successful append is handled on the event loop, to avoid waking another thread:
     * JRaft only records the follower's position and sends the next entries. Other responses may be slow to handle, and
     * go to the node's scheduler. With the log on disk, appends keep JRaft's executors, so that followers don't wait for each other.
     */
    private static RaftStream.ResponseHandler answering(
            Message request, InvokeCallback callback, RaftNodeOptions options) {
        Executor executor = callback.executor();
        boolean readsDisk = options.logOnDisk() && request instanceof AppendEntriesRequest;
        Scheduler scheduler = readsDisk ? null : options.scheduler();
        return (result, failure) -> {
            boolean isShort = !readsDisk && result instanceof AppendEntriesResponse appended && appended.getSuccess();
            if (executor == null || isShort) {
                callback.complete(result, failure);
                return;
            }
            try {
                if (scheduler == null) {
                    executor.execute(() -> callback.complete(result, failure));
                } else if (!isShutDown(executor)) {
                    scheduler.schedule(0, () -> callback.complete(result, failure));
                }
            } catch (RejectedExecutionException e) {
                if (!isShutDown(executor)) {
                    throw e;
                }
            }
        };
    }

    /** After JRaft has stopped its threads, it waits for no answer. */
    private static boolean isShutDown(Executor executor) {
        return executor instanceof ExecutorService threads && threads.isShutdown();
    }
}
