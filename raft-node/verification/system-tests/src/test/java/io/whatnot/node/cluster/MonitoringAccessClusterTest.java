package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.whatnot.client.Credentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.Tokens;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may read the health, the status and the metrics of a node that has access control and requires certificates. */
@Timeout(120)
final class MonitoringAccessClusterTest {
    private static final Duration VALID = Duration.ofDays(30);

    @TempDir
    static Path folder;

    private static TestCluster cluster;
    private static String http;
    private static ECKey issuersKey;

    @BeforeAll
    static void start() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), VALID);
        authority.issueForClient("ada", VALID);
        authority.issueForClient("eve", VALID);
        issuersKey = new ECKeyGenerator(Curve.P_256).generate();
        Path keys = Files.writeString(file("keys.json"), new JWKSet(issuersKey).toString());
        http = FreePorts.endpoints(1).get(0);
        cluster = TestCluster.of(file("cluster"), 1);
        cluster.http(List.of(http));
        cluster.tls(new NodeConfig.Tls(file("node.pem"), file("node.key"), file("ca.pem"), true));
        cluster.access(new NodeConfig.Access(List.of("ada"), null, new NodeConfig.Jwt(keys, "issuer", "test"), null));
        cluster.startAll();
        try (NamespaceManager ada = by("ada").connect(cluster.endpoints())) {
            ada.namespace("n").put("/a", Value.of("1")); // waits until the cluster has its users
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void statusAndMetricsNeedAnAccount() throws Exception {
        try (NamespaceManager ada = by("ada").connect(cluster.endpoints());
                NamespaceManager eve = by("eve").connect(cluster.endpoints())) {
            assertThat(ada.nodes(Duration.ofSeconds(60)).toString()).doesNotContain("does not know");
            assertThat(eve.nodes(Duration.ofSeconds(60)).toString()).contains("does not know the user eve");
        }
        for (String path : List.of("/metrics", "/api/v1/nodes")) {
            assertThat(send(client("ada"), request(path)).statusCode()).isEqualTo(200);
            assertThat(send(client("eve"), request(path)).statusCode()).isEqualTo(401);
        }
    }

    @Test
    void onlyHealthChecksNeedNoCertificateWhereOneIsRequired() throws Exception {
        HttpClient probe = client(null);
        for (String path : List.of("/livez", "/readyz", "/healthz")) {
            assertThat(send(probe, request(path)).statusCode()).as(path).isEqualTo(200);
        }
        String token = "Bearer " + tokenOfAda(0);
        for (String path : List.of("/", "/metrics", "/api/v1/nodes", "/api/v1/login", "/livez/../metrics")) {
            HttpResponse<String> answer = send(probe, request(path).header("Authorization", token));
            assertThat(answer.statusCode()).as(path).isEqualTo(401);
            assertThat(answer.body()).contains("needs a client certificate");
        }
    }

    @Test
    void aLargeTokenWorksOnBothPorts() throws Exception {
        String token = tokenOfAda(24_400);
        assertThat(token.length()).isBetween(Tokens.BYTES_MAX - 100, Tokens.BYTES_MAX);

        try (NamespaceManager ada = by("eve")
                .credentials(Credentials.token(() -> "\uFEFF" + token + " \r\n"))
                .connect(cluster.endpoints())) {
            assertThat(ada.access().whoAmI().user()).isEqualTo("ada");
        }
        assertThat(send(client("eve"), request("/metrics").header("Authorization", "Bearer " + token))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aLargerTokenIsRefusedWithItsSize() throws Exception {
        String token = tokenOfAda(25_000);
        assertThat(send(client("eve"), request("/metrics").header("Authorization", "Bearer " + token))
                        .body())
                .contains("the token has " + token.length() + " bytes, but the limit is 32768");

        try (NamespaceManager huge = by("eve")
                .credentials(Credentials.token(() -> "x".repeat(100_000)))
                .connect(cluster.endpoints())) {
            assertThatThrownBy(() -> huge.namespace("n").get("/a"))
                    .hasMessageStartingWith("UNAUTHENTICATED")
                    .hasMessageContaining("the token has 100000 bytes, but the limit is 32768");
        }
    }

    private static String tokenOfAda(int groupsBytes) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.ES256),
                new JWTClaimsSet.Builder()
                        .issuer("issuer")
                        .audience("test")
                        .subject("ada")
                        .expirationTime(Date.from(Instant.now().plus(VALID)))
                        .claim("groups", "g".repeat(groupsBytes))
                        .build());
        token.sign(new ECDSASigner(issuersKey));
        return token.serialize();
    }

    private static Path file(String name) {
        return folder.resolve(name);
    }

    private static NamespaceManager.Builder by(String user) {
        return NamespaceManager.builder()
                .tls(Tls.trusting(file("ca.pem")).showing(file(user + ".pem"), file(user + ".key")))
                .requestTimeout(Duration.ofSeconds(60));
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://" + http + path));
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /** A client with the certificate of the user, or without a certificate. */
    private static HttpClient client(@Nullable String user) throws Exception {
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        if (user != null) {
            keys.updateIdentityCredentials(
                    file(user + ".pem").toFile(), file(user + ".key").toFile());
        }
        AdvancedTlsX509TrustManager trust =
                AdvancedTlsX509TrustManager.newBuilder().build();
        trust.updateTrustCredentials(file("ca.pem").toFile());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(user == null ? null : new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        return HttpClient.newBuilder().sslContext(tls).build();
    }
}
