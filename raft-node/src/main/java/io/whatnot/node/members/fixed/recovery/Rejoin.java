package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.members.fixed.changes.Members;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftRpcClient;
import io.whatnot.node.raft.v1.RaftMessages.RejoinRequest;
import io.whatnot.node.raft.v1.RaftMessages.RejoinResponse;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a voter with lost state a full voter again, without an operator. The voter notifies the current leader, which
 * appends an entry that records the loss. Once the voter receives that entry, it has everything that was committed
 * before the leader was notified.
 */
public final class Rejoin implements RpcProcessor<RejoinRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);

    private static final long PAUSE_MILLIS = 200;
    private static final long ANSWER_MILLIS = 5_000;

    /** The leader's operations for handling a report of lost state. */
    public interface Leading {
        /** Returns the leader's Raft endpoint; empty if no leader is known; null if this node is the leader. */
        @Nullable
        String leaderElsewhere();

        /** Returns the voter's latest incarnation for which the log records lost state; 0 if there is none. */
        long knownIncarnation(String voter);

        /** Whether the given node is a member. */
        boolean isMember(String node);

        /** Appends an entry that records that this incarnation of the voter has lost its state. */
        void append(String voter, long incarnation);
    }

    private final Leading leading;
    private final LostState lostState;
    private final String self;
    private final BooleanSupplier wasVoter;
    private final Supplier<List<String>> members;
    private final RaftRpcClient client;
    private final Scheduler scheduler;
    private final FatalError fatal;
    private int turn;
    private @Nullable String leader;
    private volatile boolean closed;

    /**
     * @param wasVoter whether this node has been among the voters
     * @param members supplies the other members
     */
    public Rejoin(
            Leading leading,
            LostState lostState,
            String self,
            BooleanSupplier wasVoter,
            Supplier<List<String>> members,
            RaftRpcClient client,
            Scheduler scheduler,
            FatalError fatal) {
        this.leading = leading;
        this.lostState = lostState;
        this.self = self;
        this.wasVoter = wasVoter;
        this.members = members;
        this.client = client;
        this.scheduler = scheduler;
        this.fatal = fatal;
    }

    // ---- the restarted node

    /** Notifies the current leader repeatedly, until the log records the loss. */
    public void begin() {
        scheduler.scheduleStep(PAUSE_MILLIS, this::tell);
    }

    private void tell() {
        List<String> others = members.get();
        if (closed || !lostState.isLost() || others.isEmpty()) {
            return;
        }
        String to = leader != null ? leader : others.get(Math.floorMod(turn++, others.size()));
        leader = null;
        RejoinRequest request = RejoinRequest.newBuilder()
                .setNode(self)
                .setIncarnation(lostState.incarnation())
                .setCounted(wasVoter.getAsBoolean())
                .build();
        Endpoint endpoint = PeerIds.of(to).getEndpoint();
        try {
            client.invokeAsync(
                    endpoint,
                    request,
                    new InvokeContext(),
                    (response, failure) -> scheduler.scheduleStep(0, () -> answered(to, response, failure), this::tell),
                    ANSWER_MILLIS);
        } catch (RemotingException e) {
            answered(to, null, e);
        }
    }

    private void answered(String by, @Nullable Object response, @Nullable Throwable failure) {
        if (response instanceof RejoinResponse answer) {
            if (answer.getHopeless()) {
                fatal.stop(answer.getProblem());
                return;
            }
            leader = answer.getDone() ? by : Endpoints.isOne(answer.getLeader()) ? answer.getLeader() : null;
            LOG.debug("{} knows that this node has lost its data: {} {}", by, answer.getDone(), answer.getProblem());
        } else if (failure != null) {
            LOG.debug("{} could not be told that this node has lost its data: {}", by, failure.getMessage());
        }
        scheduler.scheduleStep(PAUSE_MILLIS, this::tell);
    }

    public void close() {
        closed = true;
    }

    // ---- handling requests

    @Override
    public String interest() {
        return RejoinRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, RejoinRequest request) {
        context.sendResponse(answer(request.getNode(), request.getIncarnation(), request.getCounted()));
    }

    private RejoinResponse answer(String node, long incarnation, boolean wasVoter) {
        if (!Endpoints.isOne(node)) {
            return problem("\"" + node + "\" is not host:port of a node");
        }
        String elsewhere = leading.leaderElsewhere();
        if (elsewhere != null) {
            return RejoinResponse.newBuilder()
                    .setLeader(elsewhere)
                    .setProblem("this node is not the leader")
                    .build();
        }
        if (!leading.isMember(node)) {
            return wasVoter ? hopeless(Members.removed(node)) : problem(node + " is not a member; add it");
        }
        long known = leading.knownIncarnation(node);
        long starts = LostState.starts(incarnation);
        if (LostState.starts(known) == starts && known != incarnation) {
            return hopeless("there are two nodes with the name " + node
                    + ", or its raft-metadata was copied: another node with this name has used start number " + starts
                    + ". Stop one of them. If its data folder is a copy, remove the node from the cluster, and"
                    + " add it again under a new name with an empty data folder");
        }
        if (known > incarnation) {
            return hopeless("node " + node + " says that it has started " + starts + " times, but the cluster knows of "
                    + LostState.starts(known)
                    + " starts. So its raft-metadata is an old copy, which lacks later votes. Restore the"
                    + " latest file. If it is lost, remove the node from the cluster, and add it again under a"
                    + " new name with an empty data folder");
        }
        if (known < incarnation) {
            LOG.info("{} has restarted with an empty log (start number {}) and gets the data again.", node, starts);
            leading.append(node, incarnation);
        }
        return RejoinResponse.newBuilder().setDone(true).build();
    }

    private static RejoinResponse hopeless(String why) {
        return problem(why).toBuilder().setHopeless(true).build();
    }

    private static RejoinResponse problem(String what) {
        return RejoinResponse.newBuilder().setProblem(what).build();
    }
}
