package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Utils;
import io.whatnot.node.raft.jraft.EarlyElection.Ping;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What an {@link EarlyElection} needs of JRaft. JRaft has no public way to let a leader time out early: its {@code
 * TimeoutNow} skips the pre-vote. So this class uses two private members of {@link NodeImpl}.
 *
 * <p>{@code EarlyElectionClusterTest} checks them for a new version of JRaft.
 */
public final class JRaftFollower implements EarlyElection.Follower {
    private static final long PING_MILLIS = 1_000;

    /** When the node last heard from its leader, or last changed its term. */
    private static final VarHandle LAST_HEARD;

    /** What the election timer runs. It does nothing unless the node is a follower whose leader has timed out. */
    private static final Method ELECTION_TIMEOUT;

    static {
        try {
            LAST_HEARD = MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVarHandle(NodeImpl.class, "lastLeaderTimestamp", long.class);
            ELECTION_TIMEOUT = NodeImpl.class.getDeclaredMethod("handleElectionTimeout");
            ELECTION_TIMEOUT.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of jraft-core does not fit; use the one that Whatnot's pom names", e);
        }
    }

    private final String self;
    private final Supplier<@Nullable Node> node;
    private final Voter voter;
    private final RaftRpcServer server;
    private final RaftRpcClient peers;

    /** The supplier returns null while JRaft is not running. */
    public JRaftFollower(
            String self, Supplier<@Nullable Node> node, Voter voter, RaftRpcServer server, RaftRpcClient peers) {
        this.self = self;
        this.node = node;
        this.voter = voter;
        this.server = server;
        this.peers = peers;
    }

    @Override
    public boolean followsIn(long term) {
        Node running = node.get();
        return running != null && running.getNodeState() == State.STATE_FOLLOWER && voter.term() == term;
    }

    @Override
    public boolean knowsLeader() {
        Node running = node.get();
        return running != null && running.getLeaderId() != null;
    }

    @Override
    public boolean mayVote() {
        return voter.mayStand() && voters().contains(self);
    }

    @Override
    public boolean isReadyToLead() {
        Node running = node.get();
        return running != null && ((RaftNodeOptions) running.getOptions()).isReadyToLead();
    }

    @Override
    public List<String> voters() {
        return voter.voters();
    }

    @Override
    public long lastLogIndex() {
        Node running = node.get();
        try {
            return running == null ? 0 : running.getLastLogIndex();
        } catch (IllegalStateException stopping) {
            return 0;
        }
    }

    @Override
    public boolean isConnectedFrom(String leader) {
        return server.hasStreamOfLeader(leader);
    }

    @Override
    public void ping(String member, Consumer<Ping> outcome) {
        try {
            peers.invokeAsync(
                    PeerIds.of(member).getEndpoint(),
                    PingRequest.newBuilder().setSendTimestamp(0).build(),
                    new InvokeContext(),
                    (answer, failure) -> outcome.accept(outcomeOf(failure)),
                    PING_MILLIS);
        } catch (RemotingException stopping) {
            outcome.accept(Ping.SILENT);
        }
    }

    private static Ping outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return Ping.ANSWERED;
        }
        return failure instanceof InvokeTimeoutException ? Ping.SILENT : Ping.FAILED;
    }

    /** Never shortens the time of a later term: a change of the term sets the field, and then the exchange fails. */
    @Override
    public void timeOutLeader(long term) {
        if (node.get() instanceof NodeImpl running) {
            long heard = (long) LAST_HEARD.getVolatile(running);
            running.getLeaderId(); // takes JRaft's lock, and so waits for a change of the term that has begun
            if (followsIn(term)) {
                long timedOut = Utils.monotonicMs() - running.getOptions().getElectionTimeoutMs();
                LAST_HEARD.compareAndSet(running, heard, timedOut);
            }
        }
    }

    @Override
    public void stand() {
        Node running = node.get();
        try {
            if (running != null) {
                ELECTION_TIMEOUT.invoke(running);
            }
        } catch (ReflectiveOperationException e) {
            if (node.get() != null) { // JRaft throws while it stops
                throw new IllegalStateException("an early election could not begin", e);
            }
        }
    }
}
