package io.whatnot.node.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.port.etcd.v3.AuthenticateRequest;
import io.whatnot.node.port.etcd.v3.AuthenticateResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import io.whatnot.node.port.etcd.v3.RangeRequest;
import io.whatnot.node.port.etcd.v3.RangeResponse;
import io.whatnot.node.port.etcd.v3.WatchCreateRequest;
import io.whatnot.node.port.etcd.v3.WatchRequest;
import io.whatnot.node.port.etcd.v3.WatchResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The port for etcd's clients of a node with TLS and access control. */
@Tag("slow")
@Timeout(600)
@SuppressWarnings("NullAway.Init")
final class EtcdPortAccessClusterTest {
    private static final Duration VALID = Duration.ofDays(30);
    private static final ByteString KEY = ByteString.copyFromUtf8("/a");
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static NamespaceManager ada;
    private static String address;

    @BeforeAll
    static void start() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), VALID);
        authority.issueForClient("ada", VALID);
        authority.issueForClient("eve", VALID);
        authority.issueForClient("proxy", VALID);
        address = FreePorts.endpoint();
        cluster = TestCluster.of(file("cluster"), 1);
        cluster.etcd(List.of(address));
        cluster.tls(new NodeConfig.Tls(file("node.pem"), file("node.key"), file("ca.pem"), false));
        cluster.access(new NodeConfig.Access(List.of("ada"), null, null, null));
        cluster.startAll();
        ada = NamespaceManager.builder()
                .tls(Tls.trusting(file("ca.pem")).showing(file("ada.pem"), file("ada.key")))
                .requestTimeout(Duration.ofSeconds(60))
                .connect(cluster.endpoints());
        cluster.awaitNamespace("etcd");
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        ada.close();
        cluster.close();
    }

    @Test
    void aCertificateMustNameAUserOfTheCluster() throws IOException {
        assertThat(put(connect("ada"))).isPositive();
        assertThatThrownBy(() -> put(connect("eve"))).hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
        assertThatThrownBy(() -> put(connect("node"))).hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
        assertThatThrownBy(() -> put(connect(null))).hasMessage("INVALID_ARGUMENT: etcdserver: user name is empty");
    }

    @Test
    void aTokenWorksInEachFormButOnlyForItsOwnCalls() throws Exception {
        Channel channel = connect(null);
        String token = login(with(channel, "token", "an old one"), "bob", "the first password");

        assertThat(put(with(channel, "token", token))).isPositive();
        assertThat(put(with(channel, "authorization", token))).isPositive();
        assertThat(put(with(channel, "authorization", "Bearer " + token))).isPositive();
        assertThatThrownBy(() -> put(channel)).hasMessageEndingWith("user name is empty");
        assertThatThrownBy(() -> put(with(channel, "token", token + "x")))
                .hasMessage("UNAUTHENTICATED: etcdserver: invalid auth token");

        HttpRequest.Builder put = request("/v3/kv/put").POST(BodyPublishers.ofString("{\"key\":\"L2E=\"}"));
        assertThat(send(put).body()).contains("user name is empty");
        assertThat(send(put.header("Authorization", token)).body()).contains("\"revision\"");
        assertThat(send(request("/health")).statusCode()).isEqualTo(200);
    }

    @Test
    void aWatchGetsNoEventAfterItsTokenHasEnded() throws Exception {
        Channel channel = connect(null);
        Channel carol = with(channel, "token", login(channel, "carol", "the first password"));
        WatchRequest create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                .build();
        Iterator<WatchResponse> watch = ClientCalls.blockingServerStreamingCall(
                carol,
                method("Watch/Watch", MethodType.SERVER_STREAMING, create, WatchResponse.getDefaultInstance()),
                CallOptions.DEFAULT,
                create);
        assertThat(watch.next().getCreated()).isTrue();

        ada.access().setPassword("carol", "the second password".toCharArray());
        put(connect("ada"));

        assertThatThrownBy(watch::next).hasMessageStartingWith("UNAVAILABLE").hasMessageContaining("log in again");
        assertThatThrownBy(() -> put(carol)).hasMessageEndingWith("invalid auth token");
    }

    /** Traefik reads and watches the prefix of its root key, and refuses a root key that ends with a slash. */
    @Test
    void aUserCanBeLimitedToAPrefixWithoutAClosingSlash() throws Exception {
        ada.access().add("routes", Permission.allowStartingWith("etcd", "/~/traefik", Right.READ, Right.WATCH));
        ada.access().grant("proxy", "routes");
        Channel proxy = connect("proxy");
        WatchRequest create = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(copyFromUtf8("traefik"))
                        .setRangeEnd(copyFromUtf8("traefil")))
                .build();
        Iterator<WatchResponse> watch = ClientCalls.blockingServerStreamingCall(
                proxy,
                method("Watch/Watch", MethodType.SERVER_STREAMING, create, WatchResponse.getDefaultInstance()),
                CallOptions.DEFAULT,
                create);
        assertThat(watch.next().getCanceled()).isFalse();

        ada.namespace("etcd").put("/~/vault/key", Value.of("secret"));
        ada.namespace("etcd").put("/~/traefik/http/routers/shop", Value.of("rule"));

        assertThat(watch.next().getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo("rule");
        assertThat(range(proxy, "traefik", "traefil").getCount()).isOne();
        assertThatThrownBy(() -> range(proxy, "traefik", "w")).hasMessageEndingWith("permission denied");
    }

    private static RangeResponse range(Channel channel, String from, String until) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(copyFromUtf8(from))
                .setRangeEnd(copyFromUtf8(until))
                .build();
        return call(channel, "KV/Range", request, RangeResponse.getDefaultInstance());
    }

    @Test
    void metricsNeedAUserAndAClientThatOffersBothVersionsGetsHttp2() throws Exception {
        HttpResponse<String> refused = send(request("/metrics"));
        assertThat(refused.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).contains("needs a user that the cluster knows");

        String token = login(connect(null), "monitor", "the first password");
        assertThat(send(request("/metrics").header("Authorization", "Bearer " + token))
                        .body())
                .contains("etcd_server_has_leader 1\n");
    }

    @Test
    void aStrangerCanNotSendMuch() throws IOException {
        Channel channel = connect(null);

        assertThatThrownBy(() -> authenticate(channel, "bob", "x".repeat(100_000)))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
    }

    private static String login(Channel channel, String user, String password) throws InterruptedException {
        ada.access().grant(user, "administrator");
        ada.access().setPassword(user, password.toCharArray());
        return authenticate(channel, user, password);
    }

    private static String authenticate(Channel channel, String user, String password) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        return call(channel, "Auth/Authenticate", request, AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    private static long put(Channel channel) {
        return call(channel, "KV/Put", PutRequest.newBuilder().setKey(KEY).build(), PutResponse.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    private static <Q extends Message, R extends Message> R call(Channel channel, String name, Q request, R reply) {
        return ClientCalls.blockingUnaryCall(
                channel, method(name, MethodType.UNARY, request, reply), CallOptions.DEFAULT, request);
    }

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            String name, MethodType type, Q request, R reply) {
        return MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(reply))
                .setFullMethodName("etcdserverpb." + name)
                .setType(type)
                .build();
    }

    private static Channel with(Channel channel, String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Channel connect(@Nullable String certificate) throws IOException {
        TlsChannelCredentials.Builder tls =
                TlsChannelCredentials.newBuilder().trustManager(file("ca.pem").toFile());
        if (certificate != null) {
            tls.keyManager(
                    file(certificate + ".pem").toFile(),
                    file(certificate + ".key").toFile());
        }
        ManagedChannel channel = Grpc.newChannelBuilder(address, tls.build()).build();
        CHANNELS.add(channel);
        return channel;
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + address + path));
    }

    /** The JDK's client offers HTTP/2 and HTTP/1.1, as curl does. */
    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        AdvancedTlsX509TrustManager trust =
                AdvancedTlsX509TrustManager.newBuilder().build();
        trust.updateTrustCredentials(file("ca.pem").toFile());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {trust}, null);
        return HttpClient.newBuilder().sslContext(tls).build().send(request.build(), BodyHandlers.ofString());
    }

    private static Path file(String name) {
        return folder.resolve(name);
    }
}
