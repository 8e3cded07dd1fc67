package io.whatnot.node.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.node.port.etcd.v3.LeaseGrantRequest;
import io.whatnot.node.port.etcd.v3.LeaseGrantResponse;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.Member;
import io.whatnot.node.port.etcd.v3.MemberListRequest;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.StatusRequest;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import io.whatnot.node.port.etcd.v3.UnlockRequest;
import io.whatnot.node.port.etcd.v3.UnlockResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an etcd client sees on a follower of three nodes, while the leader stops. */
@Tag("slow")
final class EtcdMembersClusterTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void aFollowerKnowsTheMembersAndTheTermAndItsWaiterOutlastsTheLeader(@TempDir Path folder) throws Exception {
        List<String> ports = List.of(FreePorts.endpoint(), FreePorts.endpoint(), FreePorts.endpoint());
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.etcd(ports);
            cluster.startAll();
            int leader = cluster.awaitLeader();
            try (EtcdCaller client = new EtcdCaller(ports.get((leader + 1) % 3), InsecureChannelCredentials.create())) {
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(members(client))
                                .flatExtracting(Member::getClientURLsList)
                                .containsExactlyInAnyOrderElementsOf(ports.stream()
                                        .map(port -> "http://" + port)
                                        .toList()));
                await().atMost(LONG).until(() -> status(client).getHeader().getRevision() > 0); // the namespace exists
                ByteString held = lock(client, 1).get().getKey();
                Future<LockResponse> waiter = lock(client, 2);
                RangeRequest.Builder waiterKey = RangeRequest.newBuilder().setKey(copyFromUtf8("job/2"));
                await().atMost(LONG)
                        .until(() -> client.call("KV/Range", waiterKey, RangeResponse.getDefaultInstance())
                                        .getCount()
                                == 1);
                StatusResponse before = status(client);
                assertThat(before.getHeader().getRaftTerm()).isPositive();

                cluster.stop(leader);
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(members(client))
                                .filteredOn(member ->
                                        member.getID() == status(client).getLeader())
                                .singleElement()
                                .matches(member -> !member.getName()
                                        .equals(cluster.config(leader).node())));
                assertThat(waiter).isNotDone();
                await().atMost(LONG)
                        .ignoreExceptions()
                        .untilAsserted(() -> client.begin(
                                        "v3lockpb.Lock/Unlock",
                                        UnlockRequest.newBuilder().setKey(held),
                                        UnlockResponse.getDefaultInstance())
                                .get());

                assertThat(waiter.get().getKey().toStringUtf8()).isEqualTo("job/2");
                assertThat(waiter.get().getHeader().getRaftTerm()).isGreaterThanOrEqualTo(before.getRaftTerm());
            }
        }
    }

    private static Future<LockResponse> lock(EtcdCaller client, long lease) {
        client.call(
                "Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setID(lease).setTTL(600),
                LeaseGrantResponse.getDefaultInstance());
        return client.begin(
                "v3lockpb.Lock/Lock",
                LockRequest.newBuilder().setName(copyFromUtf8("job")).setLease(lease),
                LockResponse.getDefaultInstance());
    }

    private static List<Member> members(EtcdCaller client) {
        return client.call(
                        "Cluster/MemberList", MemberListRequest.newBuilder(), MemberListResponse.getDefaultInstance())
                .getMembersList();
    }

    private static StatusResponse status(EtcdCaller client) {
        return client.call("Maintenance/Status", StatusRequest.newBuilder(), StatusResponse.getDefaultInstance());
    }
}
