package io.whatnot.node.raft.jraft;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import io.whatnot.node.raft.transport.RaftRpcServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Registers the handlers for requests from other nodes: JRaft's requests, except those of its CLI, and Whatnot's own.
 */
public final class RaftProcessors {
    private RaftProcessors() {}

    /** Returns all handlers that it has registered. */
    public static List<RpcProcessor<?>> register(
            RaftRpcServer server,
            Executor executor,
            Voter voter,
            EarlyElection early,
            BooleanSupplier stopping,
            List<RpcProcessor<?>> ours) {
        Appends appends = new Appends(executor);
        List<RpcProcessor<?>> all = new ArrayList<>(ours);
        all.add(appends);
        all.add(new SnapshotChunks(executor));
        all.add(new InstallSnapshotRequestProcessor(executor));
        all.add(new PingRequestProcessor(executor));
        all.add(new Votes(executor, voter, early));
        all.add(new TimeoutsNow(executor, () -> !voter.mayStand(), stopping));
        all.forEach(server::registerProcessor);
        return all;
    }

    /**
     * Gives each term its own processor, because JRaft's keeps two queues for every leader that it has ever heard.
     *
     * <p>It would drop them if it were notified of closed streams. But that restarts the numbering of the leader's
     * requests. A late response to an old request would then be matched to a new one, whose own response would be lost.
     */
    private static final class Appends implements RpcProcessor<AppendEntriesRequest> {
        private final Executor executor;
        private AppendEntriesRequestProcessor current;
        private long term;

        Appends(Executor executor) {
            this.executor = executor;
            this.current = new AppendEntriesRequestProcessor(executor);
        }

        @Override
        public String interest() {
            return AppendEntriesRequest.class.getName();
        }

        @Override
        public void handleRequest(RpcContext context, AppendEntriesRequest request) {
            processorFor(request.getTerm()).handleRequest(context, request);
        }

        private synchronized AppendEntriesRequestProcessor processorFor(long requestTerm) {
            if (requestTerm > term) {
                term = requestTerm;
                current = new AppendEntriesRequestProcessor(executor);
            }
            return current;
        }
    }

    /** Lets an {@link EarlyElection} judge pre-votes, and the {@link Voter} votes. */
    private static final class Votes extends RequestVoteRequestProcessor {
        private final Voter voter;
        private final EarlyElection early;

        Votes(Executor executor, Voter voter, EarlyElection early) {
            super(executor);
            this.voter = voter;
            this.early = early;
        }

        @Override
        public Message processRequest0(RaftServerService service, RequestVoteRequest request, RpcRequestClosure done) {
            return request.getPreVote() ? preVote(service, request, done) : vote(service, request, done);
        }

        private Message vote(RaftServerService service, RequestVoteRequest request, RpcRequestClosure done) {
            Message response = voter.vote(request, () -> super.processRequest0(service, request, done));
            if (response instanceof RequestVoteResponse vote && !vote.getGranted()) {
                early.refused(request.getServerId(), request.getTerm(), request.getLastLogIndex());
            }
            return response;
        }

        private Message preVote(RaftServerService service, RequestVoteRequest request, RpcRequestClosure done) {
            if (!early.admits(request.getServerId(), request.getLastLogIndex())) {
                // A pre-vote names the next term. Return the candidate's own, so that it does not step down.
                return RequestVoteResponse.newBuilder()
                        .setTerm(request.getTerm() - 1)
                        .setGranted(false)
                        .build();
            }
            Message response = super.processRequest0(service, request, done);
            if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
                early.granted();
            }
            return response;
        }
    }

    /** Refuses a request to become a candidate while this node's state is lost, right after a start, or during a stop. */
    static final class TimeoutsNow extends TimeoutNowRequestProcessor {
        private final BooleanSupplier lostOrQuiet;
        private final BooleanSupplier stopping;

        TimeoutsNow(Executor executor, BooleanSupplier lostOrQuiet, BooleanSupplier stopping) {
            super(executor);
            this.lostOrQuiet = lostOrQuiet;
            this.stopping = stopping;
        }

        @Override
        public Message processRequest0(RaftServerService service, TimeoutNowRequest request, RpcRequestClosure done) {
            if (lostOrQuiet.getAsBoolean() || stopping.getAsBoolean()) {
                return refusal(request);
            }
            try {
                return super.processRequest0(service, request, done);
            } catch (IllegalStateException e) {
                if (!stopping.getAsBoolean()) {
                    throw e;
                }
                return refusal(request); // the stop began during the election, so JRaft can't ask for votes
            }
        }

        private static Message refusal(TimeoutNowRequest request) {
            return TimeoutNowResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setSuccess(false)
                    .build();
        }
    }
}
