package io.whatnot.node.members.elastic.seat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.node.raft.log.Voters;
import io.whatnot.node.raft.transport.PeerIds;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts between ids and the names in Raft configurations, which have the port for instances; see {@link PeerIds}. */
final class MemberNames {
    private MemberNames() {}

    static String of(MemberId id) {
        return raftEndpoint(id.endpoint()) + ":" + id.number();
    }

    /** Sorted, as in {@link Voters}. */
    static List<String> of(List<PeerId> members) {
        return members.stream().map(PeerId::toString).sorted().toList();
    }

    static MemberId parse(String name) {
        PeerId peer = PeerIds.of(name);
        return new MemberId(peer.getIp() + ":" + (peer.getPort() - 1), peer.getIdx());
    }

    static Membership membership(Voters configuration) {
        return new Membership(
                parse(configuration.voters()), parse(configuration.old()), parse(configuration.learners()));
    }

    static Set<MemberId> parse(List<String> names) {
        return names.stream().map(MemberNames::parse).collect(Collectors.toSet());
    }

    /** Where the instance with this endpoint for clients listens for the other instances. */
    static String raftEndpoint(String endpoint) {
        return Endpoints.host(endpoint) + ":" + (Endpoints.port(endpoint) + 1);
    }
}
