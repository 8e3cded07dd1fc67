package io.whatnot.node.members.fixed;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import io.whatnot.core.engine.base.ReplicatedLog;
import io.whatnot.core.state.State;
import io.whatnot.node.members.fixed.changes.ClusterIdentity;
import io.whatnot.node.members.fixed.changes.RaftMembership;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.recovery.Rejoin;
import io.whatnot.node.raft.Replica;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The view of this node's replica that the code for members and for lost state uses. */
final class OwnLog implements RaftMembership.Log, ClusterIdentity.Log, Rejoin.Leading {
    private static final Logger LOG = LoggerFactory.getLogger(OwnLog.class);

    private final Supplier<Replica> replica;
    private final MetadataStorage metadata;
    private final Predicate<String> isBeingChanged;

    /** @param isBeingChanged whether a change of members that is under way concerns a node */
    OwnLog(Supplier<Replica> replica, MetadataStorage metadata, Predicate<String> isBeingChanged) {
        this.replica = replica;
        this.metadata = metadata;
        this.isBeingChanged = isBeingChanged;
    }

    @Override
    public @Nullable Node node() {
        return replica.get().node();
    }

    @Override
    public boolean serves() {
        return replica.get().serves();
    }

    @Override
    public long appliedIndex() {
        return replica.get().appliedIndex();
    }

    @Override
    public void members(List<String> clients) {
        replica.get().members(clients);
    }

    @Override
    public State state() {
        return Objects.requireNonNull(replica.get().state());
    }

    @Override
    public boolean leads() {
        return leaderElsewhere() == null;
    }

    @Override
    public void appendId(long id) {
        long term = metadata.getTerm(); // read first: if this node serves now, it has begun any epoch of that term
        if (leads() && state().supportsClusterId()) {
            replica.get()
                    .append(
                            term,
                            ReplicatedLog.identifyEntry(id),
                            () -> LOG.debug("the cluster's id was not appended"));
        }
    }

    @Override
    public @Nullable String leaderElsewhere() {
        Node running = node();
        if (running == null) {
            return "";
        }
        if (running.isLeader()) {
            return serves() ? null : ""; // the entry that begins the epoch must come first
        }
        PeerId leader = running.getLeaderId();
        return leader == null ? "" : leader.getEndpoint().toString();
    }

    @Override
    public long knownIncarnation(String voter) {
        State state = replica.get().state();
        State.Rejoined rejoined = state == null ? null : state.rejoined(voter);
        return rejoined == null ? 0 : rejoined.incarnation();
    }

    @Override
    public boolean isMember(String endpoint) {
        return metadata.metadata().configuration().members().contains(endpoint) || isBeingChanged.test(endpoint);
    }

    @Override
    public void append(String voter, long incarnation) {
        long term = metadata.metadata().term();
        replica.get()
                .append(
                        term,
                        ReplicatedLog.rejoinedEntry(voter, incarnation, term),
                        () -> LOG.debug("{} is to say so again", voter));
    }
}
