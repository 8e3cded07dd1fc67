package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.Message;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.node.raft.ReplicaRules;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.RaftStream;
import java.util.List;
import java.util.function.Supplier;

/** The rules for an elastic member in one generation. It forgets nothing, so Raft's own rules for votes are enough. */
final class GenerationRules implements ReplicaRules {
    private final MemberId id;
    private final String self;
    private final ReplicatedLog.Reforming epoch;
    private final MemoryStore store;
    private final Seat.Owner owner;
    /** Used only by the apply thread. */
    private boolean hasEpoch;

    GenerationRules(MemberId id, Generation generation, MemoryStore store, Seat.Owner owner) {
        this.id = id;
        this.self = MemberNames.of(id);
        this.epoch = epochOf(generation);
        this.store = store;
        this.owner = owner;
    }

    static ReplicatedLog.Reforming epochOf(Generation generation) {
        return new ReplicatedLog.Reforming(generation.recoveryMillis(), generation.firstRevision());
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public String name() {
        return id.toString();
    }

    @Override
    public List<String> members() {
        return configuration().members();
    }

    @Override
    public Voters configuration() {
        return store.storage().configuration();
    }

    @Override
    public String clientEndpoint(String member) {
        return MemberNames.parse(member).endpoint();
    }

    @Override
    public String describe(String member) {
        return MemberNames.parse(member).toString();
    }

    @Override
    public boolean areChangesRoutine() {
        return true;
    }

    @Override
    public long term() {
        return store.metadata().getTerm();
    }

    @Override
    public boolean mayStand() {
        return true;
    }

    @Override
    public Message vote(RequestVoteRequest request, Supplier<Message> byRaft) {
        return byRaft.get();
    }

    @Override
    public RaftStream.ResponseHandler standing(String voter, long term, RaftStream.ResponseHandler answer) {
        return answer;
    }

    /** The first leader of a generation may have died before it began the epoch, so each leader is told. */
    @Override
    public ReplicatedLog.Reforming won(long term) {
        return epoch;
    }

    @Override
    public boolean serves(State state) {
        return state.epoch() >= epoch.epoch(term());
    }

    @Override
    public String whyFenced() {
        return owner.whyFenced();
    }

    @Override
    public boolean hangs() {
        return owner.hangs();
    }

    /**
     * In a joint configuration, JRaft asks only the new voters. The old ones may meanwhile have begun the next generation
     * without this leader. The store can lag behind JRaft, so this compares the two.
     */
    @Override
    public boolean trustsReadIndex(Node leader) {
        Voters stored = configuration();
        try {
            return stored.old().isEmpty() && stored.voters().equals(MemberNames.of(leader.listPeers()));
        } catch (IllegalStateException steppedDown) {
            return false;
        }
    }

    @Override
    public void leaderChanged() {
        owner.changed();
    }

    @Override
    public void restoring(Voters configuration) {
        store.storage().noteSnapshot(configuration);
    }

    @Override
    public void changed(State state) {
        if (!hasEpoch && serves(state)) {
            hasEpoch = true;
            owner.changed();
        }
    }

    @Override
    public void applied() {}
}
