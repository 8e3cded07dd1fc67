package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.wire.PemFile;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whichever side's certificate has expired, both sides say so, with its date. */
@Tag("slow")
@Timeout(600)
@StartsProcesses
final class ExpiredCertificatesClusterTest {
    private static final ConditionFactory SOON = await().atMost(Duration.ofMinutes(2));
    private static final List<String> HOSTS = List.of("127.0.0.1");

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void errorsAndLogsNameTheExpiredCertificateAndARenewalHelps() throws Exception {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", "test", HOSTS, -10, Duration.ofDays(5));
        authority.issueForClient("ada", Duration.ofDays(5));
        authority.issueForClient("old", -20, Duration.ofDays(5));
        String nodeExpired = "expired at " + end("node");
        String clientExpired = "expired at " + end("old");
        List<String> endpoints = FreePorts.endpoints(2);
        String endpoint = endpoints.get(0);

        try (NodeProcess node = start(endpoints)) {
            SOON.untilAsserted(() -> assertThat(node.output()).contains("node.pem " + nodeExpired));
            SOON.untilAsserted(() -> assertThatThrownBy(() -> put(endpoint, "ada"))
                    .hasMessageContaining("its certificate (CN=node) " + nodeExpired));
            assertThat(node.output()).doesNotContain("WHATNOT_SECRET");

            authority.issueForNodes("node", "test", HOSTS, Duration.ofDays(5));
            SOON.ignoreExceptions().untilAsserted(() -> put(endpoint, "ada"));
        }
        // A node logs only one failed handshake a minute.
        try (NodeProcess node = start(endpoints)) {
            SOON.untilAsserted(() -> {
                assertThatThrownBy(() -> put(endpoint, "old"))
                        .hasMessageContainingAll("it refused the TLS connection", "old.pem " + clientExpired);
                assertThat(node.output()).contains("its certificate (CN=old) " + clientExpired);
            });
        }
    }

    private NodeProcess start(List<String> endpoints) throws IOException {
        return NodeProcess.start(
                folder.resolve("node.log"),
                List.of(
                        "--cluster=test",
                        "--node=n1",
                        "--data=" + folder.resolve("data"),
                        "--nodes=n1=" + String.join("/", endpoints),
                        "--tls.certificate=" + folder.resolve("node.pem"),
                        "--tls.key=" + folder.resolve("node.key"),
                        "--tls.authorities=" + folder.resolve("ca.pem")));
    }

    private void put(String endpoint, String user) throws InterruptedException {
        Tls tls = Tls.trusting(folder.resolve("ca.pem"))
                .showing(folder.resolve(user + ".pem"), folder.resolve(user + ".key"));
        try (NamespaceManager client = NamespaceManager.builder()
                .tls(tls)
                .requestTimeout(Duration.ofSeconds(3))
                .connect(endpoint)) {
            client.namespace("shop").put("/a", Value.of("1"));
        }
    }

    private String end(String name) throws IOException {
        return PemFile.certificates(folder.resolve(name + ".pem"))
                .get(0)
                .getNotAfter()
                .toInstant()
                .toString();
    }
}
