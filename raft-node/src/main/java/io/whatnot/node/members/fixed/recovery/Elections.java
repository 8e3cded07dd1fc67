package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftStream;
import io.whatnot.node.raft.transport.VoteInterceptor;
import io.whatnot.node.raft.v1.RaftMessages.VoteTerms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles elections in which some voters have lost their state. JRaft has no conditional votes, so this class
 * intercepts the vote responses. A vote from a voter that has its state goes to JRaft immediately. Conditional votes
 * are held back, and so are all votes if the candidate has lost its own state. They are released together once every
 * voter of the configuration has granted its vote in the same term. Then no voter can have voted for a better
 * candidate. A leader elected in this way begins a new epoch, because committed entries may be lost.
 *
 * <p>The model described in rules.md checks these rules exhaustively.
 *
 * <p>A conditional vote has an extra field in JRaft's response, with the voter's configuration ({@code
 * RaftProcessors.Votes}).
 */
public final class Elections implements VoteInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);

    /** The field of a vote response that carries {@link VoteTerms}. JRaft preserves it as an unknown field. */
    private static final int TERMS_FIELD = 1000;

    /**
     * An election that was won only because all voters granted their votes.
     *
     * @param term its term
     * @param longestTtlMillis the longest ttl that any voter has stored
     */
    public record Unanimous(long term, long longestTtlMillis) {}

    private final String self;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private @Nullable Round round;
    private @Nullable Unanimous unanimous;

    public Elections(String self, MetadataStorage metadata, LostState lostState) {
        this.self = self;
        this.metadata = metadata;
        this.lostState = lostState;
    }

    // ---- the voter

    /** Whether this node knows a configuration. A joining node has none at first, and does not vote until then. */
    public boolean knowsVoters() {
        return !metadata.metadata().configuration().voters().isEmpty();
    }

    /** Adds this voter's {@link VoteTerms} to a granted vote. */
    public RequestVoteResponse grant(RequestVoteResponse granted, boolean conditional) {
        RaftMetadata known = metadata.metadata();
        ByteString terms = VoteTerms.newBuilder()
                .setConditional(conditional)
                .setConfigurationTerm(known.configuration().term())
                .setConfigurationIndex(known.configuration().index())
                .addAllConfiguration(known.configuration().all())
                .setLongestTtlMillis(known.longestTtlMillis())
                .build()
                .toByteString();
        UnknownFieldSet.Field field =
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(terms).build();
        return granted.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(TERMS_FIELD, field)
                        .build())
                .build();
    }

    static @Nullable VoteTerms terms(RequestVoteResponse response) {
        List<ByteString> terms =
                response.getUnknownFields().getField(TERMS_FIELD).getLengthDelimitedList();
        if (terms.isEmpty()) {
            return null;
        }
        try {
            return VoteTerms.parseFrom(terms.get(0));
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("the conditions of a vote can't be read", e);
            return null;
        }
    }

    // ---- the candidate

    /** All grants of one term. */
    private static final class Round {
        final long term;
        /** Whether the candidate's own vote is conditional. */
        final boolean conditional;

        final Voters configuration;
        final long longestTtlMillis;
        final Map<String, VoteTerms> granted = new HashMap<>();
        final List<Runnable> held = new ArrayList<>();

        Round(long term, boolean conditional, RaftMetadata known) {
            this.term = term;
            this.conditional = conditional;
            this.configuration = known.configuration();
            this.longestTtlMillis = known.longestTtlMillis();
        }
    }

    /**
     * Called before this node asks a voter for its vote.
     *
     * @param answer JRaft's response handler
     * @return the handler to use instead
     * @throws RemotingException if the candidacy can't be written to disk; the vote must not be requested then
     */
    @Override
    public RaftStream.ResponseHandler standing(String voter, long term, RaftStream.ResponseHandler answer)
            throws RemotingException {
        Round now;
        List<Runnable> stale = List.of();
        synchronized (this) {
            Round last = round;
            if (last == null || last.term < term) {
                if (!metadata.setTermAndVotedFor(term, PeerIds.of(self))) {
                    throw new RemotingException("this node's candidacy in term " + term + " is not on disk");
                }
                stale = last == null ? List.of() : List.copyOf(last.held);
                last = new Round(term, lostState.isLost(), metadata.metadata());
                round = last;
            }
            now = last;
        }
        stale.forEach(Runnable::run);
        return (result, failure) -> answered(now, voter, result, failure, answer);
    }

    private void answered(
            Round in,
            String voter,
            @Nullable Object result,
            @Nullable Throwable failure,
            RaftStream.ResponseHandler answer) {
        if (!(result instanceof RequestVoteResponse response) || !response.getGranted() || failure != null) {
            answer.complete(result, failure);
            return;
        }
        VoteTerms terms = terms(response);
        if (terms == null) {
            LOG.warn("the vote of {} has no conditions; ignoring it", voter);
            answer.complete(response.toBuilder().setGranted(false).build(), null);
            return;
        }
        List<Runnable> now = new ArrayList<>();
        synchronized (this) {
            in.granted.put(voter, terms);
            Runnable handOver = () -> answer.complete(response, null);
            if (in.conditional || terms.getConditional()) {
                in.held.add(handOver);
            } else {
                now.add(handOver);
            }
            if (in == round && isUnanimous(in)) {
                LOG.info(
                        "All voters elect this node in term {}. Some of them had lost their data, so a new epoch begins.",
                        in.term);
                long longest = in.granted.values().stream()
                        .mapToLong(VoteTerms::getLongestTtlMillis)
                        .reduce(in.longestTtlMillis, Math::max);
                unanimous = new Unanimous(in.term, longest);
                now.addAll(in.held);
                in.held.clear();
            }
        }
        now.forEach(Runnable::run);
    }

    /** Whether every voter has granted its vote, and the unconditional votes alone are not enough to win. */
    private boolean isUnanimous(Round in) {
        Set<String> granted = new HashSet<>(in.granted.keySet());
        granted.add(self);
        if (!granted.containsAll(in.configuration.all())) {
            return false;
        }
        for (Map.Entry<String, VoteTerms> vote : in.granted.entrySet()) {
            VoteTerms terms = vote.getValue();
            boolean newer = !in.configuration.isAtLeast(terms.getConfigurationTerm(), terms.getConfigurationIndex());
            // A newer configuration with the same voters is fine: all of them were asked.
            if (terms.getConditional()
                    && newer
                    && !Set.copyOf(terms.getConfigurationList()).equals(Set.copyOf(in.configuration.all()))) {
                LOG.warn(
                        "{} has a newer configuration than this node, {}, with voters that this node has not asked",
                        vote.getKey(),
                        terms.getConfigurationList());
                return false;
            }
        }
        return in.conditional || !(isQuorum(in, in.configuration.voters()) && isQuorum(in, in.configuration.old()));
    }

    private boolean isQuorum(Round in, List<String> voters) {
        long unconditional = voters.stream()
                .filter(voter -> {
                    VoteTerms terms = in.granted.get(voter);
                    return voter.equals(self) ? !in.conditional : terms != null && !terms.getConditional();
                })
                .count();
        return voters.isEmpty() || unconditional > voters.size() / 2;
    }

    /** Called when this node wins a term. Returns the election if it needed the votes of all voters, else null. */
    public synchronized @Nullable Unanimous won(long term) {
        if (lostState.isLost() && (unanimous == null || unanimous.term != term)) {
            // A sole voter requests no votes. Any other node with lost state can win only unanimously.
            unanimous = new Unanimous(term, metadata.metadata().longestTtlMillis());
        }
        Unanimous last = unanimous;
        return last != null && last.term == term ? last : null;
    }

    /** Whether this is the epoch that this node had to begin after its unanimous election. */
    public synchronized boolean hasBegun(long epoch) {
        return unanimous != null && unanimous.term == epoch;
    }

    /** Whether this node, if it is the leader in this term, needed a unanimous election. */
    public synchronized boolean wouldLeadByAll(long term) {
        Unanimous last = unanimous;
        return lostState.isLost() || (last != null && last.term == term);
    }
}
