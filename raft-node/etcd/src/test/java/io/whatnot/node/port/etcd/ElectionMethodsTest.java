package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.CampaignRequest;
import io.whatnot.node.port.etcd.v3.CampaignResponse;
import io.whatnot.node.port.etcd.v3.LeaderKey;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import io.whatnot.node.port.etcd.v3.LeaderResponse;
import io.whatnot.node.port.etcd.v3.ProclaimRequest;
import io.whatnot.node.port.etcd.v3.ResignRequest;
import io.whatnot.node.port.etcd.v3.ResignResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElectionMethodsTest {
    private static final LeaderRequest.Builder ELECTION =
            LeaderRequest.newBuilder().setName(bytes("e"));

    private final TestNode node = new TestNode();

    private TestCall campaign(long lease, String value) {
        node.grant(lease, 600);
        return node.call(
                "Election/Campaign",
                CampaignRequest.newBuilder().setName(bytes("e")).setLease(lease).setValue(bytes(value)));
    }

    private static LeaderKey elected(TestCall campaign) {
        return campaign.answer(CampaignResponse.parser()).getLeader();
    }

    private TestCall proclaim(LeaderKey leader, String value) {
        return node.call(
                "Election/Proclaim",
                ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)));
    }

    private void resign(LeaderKey leader) {
        node.call("Election/Resign", ResignRequest.newBuilder().setLeader(leader))
                .answer(ResignResponse.parser());
    }

    private static List<String> values(TestCall call) {
        return call.take(LeaderResponse.parser()).stream()
                .map(each -> each.getKv().getValue().toStringUtf8())
                .toList();
    }

    @Test
    void theNextCandidateLeadsWhenTheLeaderResigns() {
        assertThat(node.call("Election/Leader", ELECTION).failure()).isEqualTo("UNKNOWN election: no leader");
        LeaderKey first = elected(campaign(1, "one"));
        TestCall second = campaign(2, "two");
        assertThat(first)
                .isEqualTo(LeaderKey.newBuilder()
                        .setName(bytes("e"))
                        .setKey(bytes("e/1"))
                        .setRev(2)
                        .setLease(1)
                        .build());

        resign(first.toBuilder().setRev(1).build());
        assertThat(values(node.call("Election/Leader", ELECTION))).containsExactly("one");

        resign(first);
        assertThat(elected(second).getRev()).isEqualTo(3);
        assertThat(proclaim(first, "again").failure()).isEqualTo("UNKNOWN election: not leader");
        assertThat(node.call("Election/Resign", ResignRequest.newBuilder()).failure())
                .isEqualTo("UNKNOWN \"leader\" field must be provided");
    }

    @Test
    void aCandidateWhoseLeaseEndsIsNeverElected() {
        LeaderKey first = elected(campaign(1, "one"));
        TestCall second = campaign(2, "two");

        node.revoke(2);
        resign(first);

        assertThat(second.error).isEqualTo(EtcdErrors.NOT_ELECTED);
    }

    @Test
    void anObserverSeesEachValueOnceAlsoWhenItIsSlowOrRaftsLeaderChanges() {
        TestCall observer = node.call("Election/Observe", ELECTION);
        observer.reads(false);
        LeaderKey first = elected(campaign(1, "one"));
        campaign(2, "two");
        proclaim(first, "one, again");
        proclaim(first, "one, last");
        assertThat(values(observer)).containsExactly("one");

        observer.reads(true);
        node.commits = false;
        node.loseLeader();
        node.pass(5_000);
        node.lead();
        resign(first);

        assertThat(values(observer)).containsExactly("one, again", "one, last", "two");
    }
}
