package io.whatnot.node.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.TlsChannelCredentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.port.etcd.v3.AuthStatusRequest;
import io.whatnot.node.port.etcd.v3.AuthStatusResponse;
import io.whatnot.node.port.etcd.v3.AuthenticateRequest;
import io.whatnot.node.port.etcd.v3.AuthenticateResponse;
import io.whatnot.node.port.etcd.v3.CompactionRequest;
import io.whatnot.node.port.etcd.v3.CompactionResponse;
import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.DeleteRangeResponse;
import io.whatnot.node.port.etcd.v3.Member;
import io.whatnot.node.port.etcd.v3.MemberListRequest;
import io.whatnot.node.port.etcd.v3.MemberListResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd's clients on a node with TLS and access control. Checks of passwords are slow on purpose. */
@Tag("slow")
final class EtcdAccessClusterTest {
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

    @Test
    void aUserLogsInHasItsRightsAndLogsInAgainAfterItsTokenHasEnded(@TempDir Path folder) throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), Duration.ofDays(30));
        authority.issueForClient("ada", Duration.ofDays(30));
        Path ca = folder.resolve("ca.pem");
        Path certificate = folder.resolve("ada.pem");
        Path key = folder.resolve("ada.key");
        String port = FreePorts.endpoint();
        try (TestCluster cluster = TestCluster.of(folder.resolve("nodes"), 1)) {
            cluster.tls(new NodeConfig.Tls(folder.resolve("node.pem"), folder.resolve("node.key"), ca, false));
            cluster.access(new NodeConfig.Access(List.of("ada"), null, null, null));
            cluster.etcd(List.of(port));
            cluster.startAll();
            TlsChannelCredentials.Builder tls =
                    TlsChannelCredentials.newBuilder().trustManager(ca.toFile());
            try (NamespaceManager admin = NamespaceManager.builder()
                            .tls(Tls.trusting(ca).showing(certificate, key))
                            .requestTimeout(Duration.ofMinutes(1))
                            .connect(cluster.endpoints());
                    EtcdCaller bob = new EtcdCaller(port, tls.build());
                    EtcdCaller ada = new EtcdCaller(
                            port,
                            tls.keyManager(certificate.toFile(), key.toFile()).build())) {
                admin.access().add("shop", Permission.allow("etcd", "/shop", Right.READ, Right.WRITE, Right.WATCH));
                admin.access().grant("bob", "shop");
                admin.access().setPassword("bob", "old password".toCharArray());
                put(ada, "/shop/a");
                put(ada, "/shopping");

                aStrangerOnlyLearnsWhereToLogIn(bob, port);
                logIn(bob, "old password");
                bobHasOnlyHisSubtree(bob);

                admin.access().setPassword("bob", "new password".toCharArray());
                assertThatThrownBy(() -> put(bob, "/shop/c"))
                        .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");
                logIn(bob, "new password"); // with the old token in the call, as etcd's clients do
                put(bob, "/shop/c");
                assertThat(count(ada, "\0", "\0")).isEqualTo(4);
            }
        }
    }

    private static void aStrangerOnlyLearnsWhereToLogIn(EtcdCaller stranger, String port) {
        assertThatThrownBy(() -> count(stranger, "/shop/a", ""))
                .hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
        assertThatThrownBy(() -> logIn(stranger, "guess"))
                .hasMessage("INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password");
        assertThat(stranger.call(
                                "Auth/AuthStatus",
                                AuthStatusRequest.newBuilder(),
                                AuthStatusResponse.getDefaultInstance())
                        .getEnabled())
                .isTrue();
        Member member = stranger.call(
                        "Cluster/MemberList", MemberListRequest.newBuilder(), MemberListResponse.getDefaultInstance())
                .getMembers(0);
        assertThat(member.getClientURLsList()).containsExactly("https://" + port);
        assertThat(member.getPeerURLsList()).isEmpty();
    }

    private static void bobHasOnlyHisSubtree(EtcdCaller bob) {
        put(bob, "/shop/b");
        assertThat(count(bob, "/shop/", "/shop0")).isEqualTo(2);
        assertThat(watch(bob, "/shop/", "/shop0").getCanceled()).isFalse();

        assertThatThrownBy(() -> put(bob, "/shopping")).hasMessage(DENIED);
        assertThatThrownBy(() -> count(bob, "/shop", "/shoq")).hasMessage(DENIED);
        assertThat(watch(bob, "/shop", "/shoq").getCancelReason())
                .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
        assertThatThrownBy(() -> bob.call(
                        "KV/DeleteRange",
                        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("/shop/b")),
                        DeleteRangeResponse.getDefaultInstance()))
                .hasMessage(DENIED);
        assertThatThrownBy(() -> bob.call(
                        "KV/Compact",
                        CompactionRequest.newBuilder().setRevision(2),
                        CompactionResponse.getDefaultInstance()))
                .hasMessage(DENIED);
    }

    private static void logIn(EtcdCaller bob, String password) {
        bob.token = bob.call(
                        "Auth/Authenticate",
                        AuthenticateRequest.newBuilder().setName("bob").setPassword(password),
                        AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    private static void put(EtcdCaller caller, String key) {
        caller.call("KV/Put", PutRequest.newBuilder().setKey(copyFromUtf8(key)), PutResponse.getDefaultInstance());
    }

    private static long count(EtcdCaller caller, String from, String until) {
        return caller.call(
                        "KV/Range",
                        RangeRequest.newBuilder().setKey(copyFromUtf8(from)).setRangeEnd(copyFromUtf8(until)),
                        RangeResponse.getDefaultInstance())
                .getCount();
    }

    private static WatchResponse watch(EtcdCaller caller, String from, String until) {
        WatchCreateRequest.Builder watch =
                WatchCreateRequest.newBuilder().setKey(copyFromUtf8(from)).setRangeEnd(copyFromUtf8(until));
        return caller.stream(
                        "Watch/Watch",
                        WatchRequest.newBuilder().setCreateRequest(watch),
                        WatchResponse.getDefaultInstance())
                .next();
    }
}
