package io.whatnot.node.members.fixed;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.fixed.changes.Members;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.recovery.Elections;
import io.whatnot.node.raft.ReplicaRules;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.RaftStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for a member with a data folder. It keeps its name across restarts, but may have lost its log. */
final class FolderRules implements ReplicaRules {
    private static final Logger LOG = LoggerFactory.getLogger(FolderRules.class);

    private final RaftMember self;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private final Elections elections;
    private final Members members;
    private final Scheduler scheduler;
    private final Runnable afterApplying;
    /** The latest epoch that is on disk, or will be soon. */
    private long epoch;

    FolderRules(
            RaftMember self,
            MetadataStorage metadata,
            LostState lostState,
            Elections elections,
            Members members,
            Scheduler scheduler,
            Runnable afterApplying) {
        this.self = self;
        this.metadata = metadata;
        this.lostState = lostState;
        this.elections = elections;
        this.members = members;
        this.scheduler = scheduler;
        this.afterApplying = afterApplying;
        this.epoch = metadata.metadata().epoch();
    }

    @Override
    public String self() {
        return self.raft();
    }

    @Override
    public String name() {
        return self.name();
    }

    @Override
    public List<String> members() {
        return members.all();
    }

    @Override
    public Voters configuration() {
        return metadata.metadata().configuration();
    }

    /** The nodes in the settings, until there is a configuration. */
    @Override
    public List<String> keepersOfUsers() {
        return elections.knowsVoters() ? voters() : members.all();
    }

    @Override
    public @Nullable String clientEndpoint(String member) {
        RaftMember known = members.at(member);
        return known == null ? null : known.client();
    }

    // ---- elections

    @Override
    public long term() {
        return metadata.getTerm();
    }

    @Override
    public boolean mayStand() {
        return !lostState.isLost() && !lostState.isQuiet();
    }

    /** Adds conditions to granted votes. Grants no vote right after a start, or without a known configuration. */
    @Override
    public Message vote(RequestVoteRequest request, Supplier<Message> byRaft) {
        if (lostState.isQuiet() || !elections.knowsVoters()) {
            // Return the requested term, not a higher one, so that this refusal makes no node step down.
            return RequestVoteResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setGranted(false)
                    .build();
        }
        boolean conditional = lostState.isLost();
        Message response = byRaft.get();
        return response instanceof RequestVoteResponse vote && vote.getGranted()
                ? elections.grant(vote, conditional)
                : response;
    }

    @Override
    public RaftStream.ResponseHandler standing(String voter, long term, RaftStream.ResponseHandler answer)
            throws RemotingException {
        return elections.standing(voter, term, answer);
    }

    @Override
    public ReplicatedLog.@Nullable Reforming won(long term) {
        Elections.Unanimous all = elections.won(term);
        return all == null ? null : new ReplicatedLog.Reforming(all.longestTtlMillis());
    }

    @Override
    public boolean serves(State state) {
        long term = term();
        return !elections.wouldLeadByAll(term) || state.epoch() >= term;
    }

    // ---- the state

    @Override
    public void restoring(Voters configuration) {
        metadata.noteConfiguration(configuration, self());
    }

    @Override
    public void changed(State state) {
        lookForItself(state);
        noteEpoch(state);
    }

    /** Checks whether the log confirms that a leader knows of this node's lost state. */
    private void lookForItself(State state) {
        if (lostState.isLost()) {
            if (elections.hasBegun(state.epoch())) {
                lostState.elected();
                return;
            }
            State.Rejoined rejoined = state.rejoined(self());
            if (rejoined != null && lostState.rejoined(rejoined.incarnation(), rejoined.term())) {
                LOG.info(
                        "Caught up. Before you restart the next node, check with whatnot status that no node is behind.");
            }
        }
    }

    /** Writes a new epoch to disk in the background. */
    private void noteEpoch(State state) {
        long begun = state.epoch();
        if (begun > epoch) {
            epoch = begun;
            LOG.info("Epoch {} has begun.", begun);
            scheduler.schedule(0, () -> metadata.change(old -> old.withAtLeast(begun, 0)));
        }
    }

    @Override
    public void applied() {
        afterApplying.run();
    }
}
