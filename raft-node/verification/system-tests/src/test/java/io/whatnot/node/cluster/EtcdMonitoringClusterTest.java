package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveResponse;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.PutResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What etcd's monitors and clients see of a node while its cluster works, and when it has lost its majority. */
@Timeout(300)
final class EtcdMonitoringClusterTest {
    private static final ConditionFactory SOON = await().atMost(Duration.ofMinutes(2));
    private static final PutRequest.Builder PUT = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void metricsChecksAndQuietStreamsShowTheLossOfTheLeader(@TempDir Path folder) throws Exception {
        List<String> ports = FreePorts.endpoints(3);
        String port = ports.get(0);
        try (TestCluster cluster = TestCluster.of(folder, 3);
                EtcdCaller client = new EtcdCaller(port, InsecureChannelCredentials.create())) {
            cluster.etcd(ports);
            cluster.shortElections();
            cluster.startAll();
            SOON.ignoreExceptions().untilAsserted(() -> client.call("KV/Put", PUT, PutResponse.getDefaultInstance()));

            SOON.untilAsserted(() -> assertThat(metrics(port))
                    .containsEntry("etcd_server_has_leader", 1.0)
                    .containsEntry("etcd_debugging_mvcc_keys_total", 1.0)
                    .containsEntry(putsThatEnded("OK"), 1.0));
            Map<String, Double> healthy = metrics(port);
            assertThat(healthy.get("etcd_server_leader_changes_seen_total")).isPositive();
            assertThat(healthy.get("process_resident_memory_bytes")).isGreaterThan(1e7);
            assertThat(healthy.get("etcd_mvcc_db_total_size_in_bytes"))
                    .isPositive()
                    .isLessThan(healthy.get("etcd_server_quota_backend_bytes"));
            String manual = Files.readString(Path.of("../../../docs/servers/etcd.md"));
            assertThat(healthy.keySet())
                    .allMatch(series -> manual.contains("`" + series.replaceAll("\\{.*", "") + "`"));

            client.needsLeader = true;
            Future<?> keepAlives = client.openStream(
                    "Lease/LeaseKeepAlive",
                    LeaseKeepAliveRequest.getDefaultInstance(),
                    LeaseKeepAliveResponse.getDefaultInstance());
            cluster.stop(1);
            cluster.stop(2);

            assertThatThrownBy(keepAlives::get).hasMessageEndingWith("UNAVAILABLE: etcdserver: no leader");
            assertThatThrownBy(() -> client.call("KV/Put", PUT, PutResponse.getDefaultInstance()))
                    .hasMessage("UNAVAILABLE: etcdserver: no leader");
            assertThat(metrics(port))
                    .containsEntry("etcd_server_has_leader", 0.0)
                    .containsKey(putsThatEnded("Unavailable"));
            assertThat(metrics(port).get("etcd_server_proposals_failed_total")).isPositive();
            assertThat(get(port, "/readyz/linearizable_read").statusCode()).isEqualTo(503);
            assertThat(get(port, "/readyz/serializable_read").statusCode()).isEqualTo(200);
        }
    }

    private static String putsThatEnded(String code) {
        return "grpc_server_handled_total{grpc_code=\"" + code
                + "\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";
    }

    private Map<String, Double> metrics(String port) throws Exception {
        return get(port, "/metrics")
                .body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> Double.valueOf(parts[1])));
    }

    private HttpResponse<String> get(String port, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + port + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
