package io.whatnot.node.members.fixed;

import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.members.fixed.changes.Autopilot;
import io.whatnot.node.members.fixed.changes.ClusterIdentity;
import io.whatnot.node.members.fixed.changes.Members;
import io.whatnot.node.members.fixed.changes.MembershipChanges;
import io.whatnot.node.members.fixed.changes.RaftMembership;
import io.whatnot.node.members.fixed.changes.Recruiter;
import io.whatnot.node.members.fixed.folder.DataFolder;
import io.whatnot.node.members.fixed.folder.LostState;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftLogOptions;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.members.fixed.gossip.Gossip;
import io.whatnot.node.members.fixed.recovery.Bootstrap;
import io.whatnot.node.members.fixed.recovery.Elections;
import io.whatnot.node.members.fixed.recovery.Founders;
import io.whatnot.node.members.fixed.recovery.GossipFounders;
import io.whatnot.node.members.fixed.recovery.Rejoin;
import io.whatnot.node.members.fixed.recovery.UnsafeRecovery;
import io.whatnot.node.raft.RaftPort;
import io.whatnot.node.raft.Replica;
import io.whatnot.node.raft.base.FatalError;
import io.whatnot.node.raft.base.RaftMember;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds, starts and stops the parts that found a cluster of nodes with data folders, and change its members. */
final class RaftAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAssembly.class);

    private final DataFolder folder;
    private final MetadataStorage metadata;
    private final LostState lostState;
    private final Elections elections;
    private final Bootstrap bootstrap;
    private final Rejoin rejoin;
    private final Members members;
    private final ClusterIdentity identity;
    private final MembershipChanges changes;
    private final Autopilot autopilot;
    private final @Nullable Gossip gossip;
    private final @Nullable Recruiter recruiter;

    /** Registers the parts with the port. None of them may use the replica before the port listens. */
    RaftAssembly(
            RaftLogOptions options,
            DataFolder folder,
            LostState lostState,
            Elections elections,
            Supplier<Replica> replica,
            RaftPort port,
            Scheduler scheduler,
            RaftRpcClient peerRpc,
            FatalError fatal) {
        this.folder = folder;
        this.metadata = folder.metadata();
        this.lostState = lostState;
        this.elections = elections;
        OwnLog own = new OwnLog(replica, metadata, this::isBeingChanged);
        RaftMembership membership = new RaftMembership(options.endpoint(), metadata, lostState, own);
        this.members = new Members(options.self(), options.members(), metadata, peerRpc, scheduler, fatal, membership);
        this.identity = new ClusterIdentity(
                metadata, own, () -> members.others().stream().map(members::ask).toList(), scheduler, fatal);
        this.changes = new MembershipChanges(options.endpoint(), members, membership);
        membership.count(changes);
        this.autopilot = new Autopilot(
                options.autopilotDeadMillis(), options.endpoint(), members, membership, changes, scheduler);
        Founders founders;
        RaftLogOptions.Gossip byGossip = options.gossip();
        if (byGossip == null) {
            gossip = null;
            recruiter = null;
            founders = Founders.fixed(
                    options.endpoint(),
                    options.members().stream().map(RaftMember::raft).toList());
        } else {
            Gossip found = new Gossip(
                    ClusterNames.gossipNamespace(options.cluster()), options.endpoint(), byGossip.seeds(), peerRpc);
            gossip = found;
            recruiter = new Recruiter(
                    byGossip.voters(),
                    options.autopilotDeadMillis(),
                    found::others,
                    members,
                    membership,
                    changes,
                    scheduler);
            founders = new GossipFounders(
                    options.endpoint(),
                    byGossip.seeds(),
                    byGossip.voters(),
                    () -> Stream.concat(found.others().stream(), members.lastAsker().stream())
                            .distinct()
                            .toList());
        }
        this.bootstrap =
                new Bootstrap(options.endpoint(), founders, metadata, peerRpc, scheduler, fatal, this::forgetState);
        this.rejoin = new Rejoin(
                own,
                lostState,
                options.endpoint(),
                () -> metadata.metadata().membership().counted(),
                members::others,
                peerRpc,
                scheduler,
                fatal);
        UnsafeRecovery unsafeRecovery =
                new UnsafeRecovery(options.endpoint(), metadata, members, membership, own, this::voteAsIfForgotten);
        List.<RpcProcessor<?>>of(bootstrap, rejoin, members, unsafeRecovery).forEach(port.server()::registerProcessor);
        if (gossip != null) {
            port.server().registerProcessor(gossip.processor());
        }
    }

    private boolean isBeingChanged(String member) {
        return changes.concerns(member);
    }

    private void forgetState() {
        lostState.forced();
        folder.becomesForced();
    }

    private void voteAsIfForgotten() {
        forgetState();
        rejoin.begin();
    }

    Members members() {
        return members;
    }

    ClusterIdentity identity() {
        return identity;
    }

    MembershipChanges changes() {
        return changes;
    }

    boolean isFounded() {
        return bootstrap.isFounded();
    }

    /** Runs {@code takePart} once this node has bootstrapped the cluster or may join it. */
    void findCluster(Runnable takePart) {
        if (gossip != null) {
            gossip.start();
        }
        if (metadata.metadata().membership().joined() && !elections.knowsVoters()) {
            members.join(takePart);
        } else {
            bootstrap.begin(takePart, member -> join(member, takePart));
        }
    }

    private void join(String member, Runnable takePart) {
        members.heardOf(member);
        if (metadata.change(RaftMetadata::joining)) {
            members.join(takePart);
        }
    }

    /** JRaft has started. */
    void begin() {
        members.begin();
        autopilot.begin();
        if (recruiter != null) {
            recruiter.begin();
        }
        if (lostState.isLost()) {
            LOG.info(
                    lostState.isForced() || folder.wasForced()
                            ? "All voters must run now, to begin a new epoch."
                            : folder.isOnDisk()
                                    ? "Restarted without a complete log on disk. Getting the data from the leader."
                                    : "Restarted with an empty log, as is normal with raft.log: memory. Getting the data from"
                                            + " the leader.");
            rejoin.begin();
        }
    }

    void close() {
        bootstrap.close();
        rejoin.close();
        autopilot.close();
        if (recruiter != null) {
            recruiter.close();
        }
        if (gossip != null) {
            gossip.close();
        }
        members.close();
        changes.close();
    }
}
