package io.whatnot.node.port.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.whatnot.node.port.EtcdMember;
import io.whatnot.node.port.etcd.v3.AlarmRequest;
import io.whatnot.node.port.etcd.v3.AlarmResponse;
import io.whatnot.node.port.etcd.v3.AuthStatusRequest;
import io.whatnot.node.port.etcd.v3.AuthStatusResponse;
import io.whatnot.node.port.etcd.v3.AuthenticateRequest;
import io.whatnot.node.port.etcd.v3.HealthCheckRequest;
import io.whatnot.node.port.etcd.v3.HealthCheckResponse;
import io.whatnot.node.port.etcd.v3.Member;
import io.whatnot.node.port.etcd.v3.MemberListRequest;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.StatusRequest;
import io.whatnot.node.port.etcd.v3.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterMethodsTest {
    private final TestNode node = new TestNode();

    private StatusResponse status() {
        return node.call("Maintenance/Status", StatusRequest.newBuilder()).answer(StatusResponse.parser());
    }

    @Test
    void theLeaderIsAMemberAndAMemberWithoutThePortHasNoUrl() {
        node.members.add(0, new EtcdMember("n0", "127.0.0.2:7400", "127.0.0.2:7401", "", true));
        node.put("a", "1");

        List<Member> members = node.call("Cluster/MemberList", MemberListRequest.newBuilder())
                .answer(MemberListResponse.parser())
                .getMembersList();

        assertThat(members.get(0))
                .isEqualTo(Member.newBuilder()
                        .setID(Headers.id("n0"))
                        .setName("n0")
                        .addPeerURLs("http://127.0.0.2:7401")
                        .setIsLearner(true)
                        .build());
        assertThat(members.get(1).getClientURLsList()).containsExactly("http://127.0.0.1:2379");
        assertThat(status().getLeader())
                .isEqualTo(members.get(1).getID())
                .isEqualTo(status().getHeader().getMemberId());
        assertThat(status().getDbSize()).isPositive();
        assertThat(status().getErrorsList()).isEmpty();
    }

    @Test
    void statusSaysThatThereIsNoLeader() {
        node.loseLeader();

        assertThat(status().getLeader()).isZero();
        assertThat(status().getErrorsList()).containsExactly("etcdserver: no leader");
    }

    @Test
    void aHealthyNodeHasNoAlarmsAndNeedsNoLogin() {
        assertThat(node.call("Maintenance/Alarm", AlarmRequest.newBuilder())
                        .answer(AlarmResponse.parser())
                        .getAlarmsList())
                .isEmpty();
        assertThat(node.call("Health/Check", HealthCheckRequest.newBuilder())
                        .answer(HealthCheckResponse.parser())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        assertThat(node.call("Auth/AuthStatus", AuthStatusRequest.newBuilder())
                        .answer(AuthStatusResponse.parser())
                        .getEnabled())
                .isFalse();
        assertThat(node.call(
                                "Auth/Authenticate",
                                AuthenticateRequest.newBuilder().setName("root"))
                        .failure())
                .isEqualTo("FAILED_PRECONDITION etcdserver: authentication is not enabled");
    }

    @Test
    void aRefusedMethodNamesOurCommand() {
        assertThat(node.call("Maintenance/Snapshot", Empty.newBuilder()).failure())
                .isEqualTo("UNIMPLEMENTED Whatnot does not serve etcd's Snapshot. Use \"whatnot backup\"");
        assertThat(node.call(
                                "Maintenance/Alarm",
                                AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE))
                        .failure())
                .startsWith("UNIMPLEMENTED");
    }

    @Test
    void anEmptyStoreHasASizeThatEtcdctlCanDivideBy() {
        assertThat(status().getDbSize()).isPositive().isEqualTo(status().getDbSizeInUse());
    }
}
