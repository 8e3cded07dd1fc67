package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may read the status and the metrics of a node with access control. */
@Timeout(120)
final class MonitoringAccessClusterTest {
    private static final Duration VALID = Duration.ofDays(30);

    @TempDir
    Path folder;

    @Test
    void statusAndMetricsNeedAnAccount() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", List.of("127.0.0.1"), VALID);
        authority.issueForClient("ada", VALID);
        authority.issueForClient("eve", VALID);
        try (TestCluster cluster = TestCluster.of(file("cluster"), 1)) {
            String http = FreePorts.endpoints(1).get(0);
            cluster.http(List.of(http));
            cluster.tls(new NodeConfig.Tls(file("node.pem"), file("node.key"), file("ca.pem"), false));
            cluster.access(new NodeConfig.Access(List.of("ada"), null, null, null));
            cluster.startAll();
            try (NamespaceManager ada = by("ada", cluster);
                    NamespaceManager eve = by("eve", cluster)) {
                ada.namespace("n").put("/a", Value.of("1")); // waits until the cluster has its users

                assertThat(ada.nodes(Duration.ofSeconds(60)).toString()).doesNotContain("does not know");
                assertThat(eve.nodes(Duration.ofSeconds(60)).toString()).contains("does not know the user eve");
            }
            for (String path : List.of("/metrics", "/api/v1/nodes")) {
                assertThat(get("ada", http + path)).isEqualTo(200);
                assertThat(get("eve", http + path)).isEqualTo(401);
            }
        }
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    private NamespaceManager by(String user, TestCluster cluster) {
        return NamespaceManager.builder()
                .tls(Tls.trusting(file("ca.pem")).showing(file(user + ".pem"), file(user + ".key")))
                .requestTimeout(Duration.ofSeconds(60))
                .connect(cluster.endpoints());
    }

    private int get(String user, String address) throws Exception {
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(
                file(user + ".pem").toFile(), file(user + ".key").toFile());
        AdvancedTlsX509TrustManager trust =
                AdvancedTlsX509TrustManager.newBuilder().build();
        trust.updateTrustCredentials(file("ca.pem").toFile());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        return HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(HttpRequest.newBuilder(URI.create("https://" + address)).build(), BodyHandlers.discarding())
                .statusCode();
    }
}
