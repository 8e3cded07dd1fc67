package io.whatnot.node.members.fixed.recovery;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.node.members.fixed.changes.Members;
import io.whatnot.node.members.fixed.changes.RaftMembership;
import io.whatnot.node.members.fixed.folder.MetadataStorage;
import io.whatnot.node.members.fixed.folder.RaftMetadata;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.v1.RaftMessages.ForceRequest;
import io.whatnot.node.raft.v1.RaftMessages.ForceResponse;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A voter's part in an unsafe recovery, which an operator starts with {@link UnsafeRecoveryTool}. Some voters are dead for good, and
 * so many others have lost their state that no leader can be elected. The remaining voters become the only voters, without the
 * agreement of a majority. They elect the one with the newest log by unanimous vote, and a new epoch begins.
 */
public final class UnsafeRecovery implements RpcProcessor<ForceRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(UnsafeRecovery.class);

    private final String self;
    private final MetadataStorage metadata;
    private final Members members;
    private final RaftMembership membership;
    private final RaftMembership.Log log;
    private final Runnable forget;

    /** @param forget makes this node vote as if it had lost its state, until it has caught up with the new epoch */
    public UnsafeRecovery(
            String self,
            MetadataStorage metadata,
            Members members,
            RaftMembership membership,
            RaftMembership.Log log,
            Runnable forget) {
        this.self = self;
        this.metadata = metadata;
        this.members = members;
        this.membership = membership;
        this.log = log;
        this.forget = forget;
    }

    @Override
    public String interest() {
        return ForceRequest.class.getName();
    }

    @Override
    public void handleRequest(RpcContext context, ForceRequest request) {
        String problem = request.getVotersList().isEmpty() ? "" : force(request);
        RaftMetadata known = metadata.metadata();
        context.sendResponse(ForceResponse.newBuilder()
                .setName(members.nameOf(self))
                .setProblem(problem)
                .setLed(membership.knowsLeader())
                .setTerm(known.term())
                .setConfigurationTerm(known.configuration().term())
                .setConfigurationIndex(known.configuration().index())
                .addAllConfiguration(known.configuration().all())
                .addAllNames(known.configuration().all().stream()
                        .map(members::nameOf)
                        .toList())
                .build());
    }

    /** Makes the requested nodes the only voters. Returns the reason for a failure, or an empty string. */
    private String force(ForceRequest request) {
        Set<String> remaining = Set.copyOf(request.getVotersList());
        Set<String> voters = Set.copyOf(metadata.metadata().configuration().all());
        Node running = log.node();
        if (running == null) {
            return "this node is not a member yet";
        }
        if (remaining.equals(voters)) {
            return ""; // a repeated request
        }
        if (membership.knowsLeader()) {
            return "there is a leader; use whatnot member remove";
        }
        if (!remaining.contains(self)
                || !metadata.metadata().configuration().members().containsAll(remaining)) {
            return remaining + " do not match the voters " + voters + " that this node knows";
        }
        LOG.warn("an operator forces a new quorum with the voters {}, out of the voters {}", remaining, voters);
        Voters forced = new Voters(
                request.getConfigurationTerm(), request.getConfigurationIndex(), List.copyOf(remaining), List.of());
        // The remaining voters may lack entries that the dead voters had, so the next leader must begin an epoch.
        forget.run();
        boolean written = metadata.change(old -> old.withConfiguration(forced).withAtLeast(0, unknownTtlMillis(old)));
        if (!written) {
            return "the metadata can't be written";
        }
        Configuration configuration = new Configuration();
        remaining.forEach(voter -> configuration.addPeer(PeerIds.of(voter)));
        Status status = running.resetPeers(configuration);
        return status.isOk() ? "" : status.getErrorMsg();
    }

    /**
     * For how long clients may count on sessions that only the dead voters knew. From level 12 on, a longer time is
     * promised only when all members have stored it. A cluster without an id is below that level.
     */
    private long unknownTtlMillis(RaftMetadata known) {
        boolean servesKeys = !members.etcdUrls().own().isEmpty();
        return known.clusterId() == 0 ? SessionCommand.TTL_MILLIS_MAX : TtlBounds.unknownMillis(servesKeys);
    }
}
