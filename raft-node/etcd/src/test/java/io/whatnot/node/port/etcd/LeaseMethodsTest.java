package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.bytes;
import static io.whatnot.node.port.etcd.TestNode.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.LeaseLeasesRequest;
import io.whatnot.node.port.etcd.v3.LeaseLeasesResponse;
import io.whatnot.node.port.etcd.v3.LeaseStatus;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveRequest;
import io.whatnot.node.port.etcd.v3.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaseMethodsTest {
    private final TestNode node = new TestNode();

    private TestCall grant(long lease, long ttlSeconds) {
        return node.call(
                "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds));
    }

    private LeaseTimeToLiveResponse timeToLive(long lease) {
        return node.call(
                        "Lease/LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true))
                .answer(LeaseTimeToLiveResponse.parser());
    }

    private static LeaseKeepAliveRequest.Builder keepAlive(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease);
    }

    @Test
    void aGrantFollowsEtcdsRules() {
        LeaseGrantResponse granted = grant(-5, -1).answer(LeaseGrantResponse.parser());

        assertThat(granted.getID()).isEqualTo(-5);
        assertThat(granted.getTTL()).isEqualTo(2);
        assertThat(grant(-5, 10).failure()).isEqualTo("FAILED_PRECONDITION etcdserver: lease already exists");
        assertThat(grant(0, 9_000_000_001L).failure()).isEqualTo("OUT_OF_RANGE etcdserver: too large lease TTL");
        assertThat(node.call("Lease/LeaseLeases", LeaseLeasesRequest.newBuilder())
                        .answer(LeaseLeasesResponse.parser())
                        .getLeasesList())
                .extracting(LeaseStatus::getID)
                .containsExactly(-5L);
    }

    @Test
    void timeToLiveCountsWholeSecondsAndIsMinusOneAfterTheEnd() {
        node.grant(1, 10);
        node.call("KV/Put", putOf("a", "").setLease(1));
        node.pass(1_500);

        LeaseTimeToLiveResponse alive = timeToLive(1);
        assertThat(List.of(alive.getID(), alive.getTTL(), alive.getGrantedTTL()))
                .containsExactly(1L, 8L, 10L);
        assertThat(alive.getKeysList()).containsExactly(bytes("a"));

        node.revoke(1);
        assertThat(timeToLive(1).getTTL()).isEqualTo(-1);
        assertThat(node.keys()).isEmpty();
    }

    @Test
    void keepAlivesAreBoundedAndAllAnsweredInOrderBeforeTheStreamEnds() {
        node.grant(2, 10);
        TestCall stream = node.open("Lease/LeaseKeepAlive");
        node.commits = false;
        List<Long> sent = new ArrayList<>();
        while (!stream.isPaused && sent.size() < 1_000) {
            sent.add(sent.size() + 1L);
            stream.request(keepAlive(sent.size()));
        }
        assertThat(sent).hasSize(KeepAliveCall.UNANSWERED_MAX);

        node.commits = true;
        node.settle();
        assertThat(stream.isPaused).isFalse();
        List<LeaseKeepAliveResponse> answers = stream.take(LeaseKeepAliveResponse.parser());
        assertThat(answers).extracting(LeaseKeepAliveResponse::getID).isEqualTo(sent);
        assertThat(answers).extracting(LeaseKeepAliveResponse::getTTL).startsWith(0L, 10L, 0L);

        node.commits = false;
        assertThat(stream.request(keepAlive(2)).endRequests().isOpen()).isTrue();
        node.commits = true;
        node.settle();
        assertThat(stream.answer(LeaseKeepAliveResponse.parser()).getTTL()).isEqualTo(10);
    }

    @Test
    void aKeepAliveWithAnUnknownOutcomeEndsTheStreamAndNotTheLease() {
        node.grant(1, 10);
        node.commits = false;
        TestCall stream = node.call("Lease/LeaseKeepAlive", keepAlive(1));

        node.loseLeader();

        assertThat(stream.take(LeaseKeepAliveResponse.parser())).isEmpty();
        assertThat(stream.error).isEqualTo(EtcdErrors.TIMED_OUT);
    }

    @Test
    void leasesAreListedInTheOrderInWhichTheyExpire() {
        node.grant(1, 30);
        node.grant(2, 10);
        node.grant(3, 20);

        assertThat(node.call("Lease/LeaseLeases", LeaseLeasesRequest.newBuilder())
                        .answer(LeaseLeasesResponse.parser())
                        .getLeasesList())
                .extracting(LeaseStatus::getID)
                .containsExactly(2L, 3L, 1L);
    }
}
