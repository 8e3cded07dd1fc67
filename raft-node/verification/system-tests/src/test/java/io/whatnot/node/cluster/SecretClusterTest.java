package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Credentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Outcome;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Permission;
import io.whatnot.core.model.Right;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.node.config.NodeConfig;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and clients with TLS from one secret. */
final class SecretClusterTest {
    private static final ClusterSecret SECRET = ClusterSecret.create("test");

    @TempDir
    Path folder;

    private static NamespaceManager.Builder with(ClusterSecret secret) {
        return NamespaceManager.builder().tls(Tls.secret(secret.text()));
    }

    /** A reset of the connection can hide the reason of one attempt. */
    private static void assertRefused(String endpoint, @Nullable ClusterSecret secret, String why) {
        try (GrpcWire wire = Wires.with(secret == null ? null : secret.toNodes())) {
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> wire.status(endpoint).get(60, TimeUnit.SECONDS))
                            .hasMessageContainingAll(why, "WHATNOT_SECRET"));
        }
    }

    @Test
    void onlyHoldersOfTheSecretGetIn() throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 1)) {
            cluster.secret(SECRET);
            cluster.startAll();

            try (NamespaceManager manager = with(SECRET).connect(cluster.endpoints())) {
                manager.admin().changeSettings(Map.of("sessionRate", 5_000L));
            }
            try (NamespaceManager stranger = with(ClusterSecret.create("test")).connect(cluster.endpoints())) {
                assertThatThrownBy(stranger.admin()::foundAcceptingTwoClusters)
                        .hasMessageContainingAll("it has another secret", "WHATNOT_SECRET")
                        .isInstanceOfSatisfying(
                                WhatnotException.class,
                                e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
                await().pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(60))
                        .untilAsserted(() ->
                                assertThatThrownBy(stranger.admin()::members).hasMessageContaining("WHATNOT_SECRET"));
            }
            assertRefused(cluster.endpoint(0), null, "this port uses TLS");
            assertRefused(cluster.raft(0), ClusterSecret.create("other"), "no secret of cluster \"other\"");
            assertRefused(cluster.endpoint(0), SECRET.next().next(), "it refused the TLS connection");
            assertThatThrownBy(() -> with(SECRET).cluster("other").connect(cluster.endpoints()))
                    .hasMessageContaining("is for the cluster \"test\"");
            assertThat(cluster.node(0).status().getCertificateExpiresMillis()).isEqualTo(SECRET.expiresMillis());
            assertThat(cluster.config(0) + " " + Tls.secret(SECRET.text()))
                    .doesNotContain(SECRET.text().lines().toList().get(2));
        }
    }

    /** Connects to the endpoint in its first argument; with a second one, without TLS. */
    public static void main(String[] arguments) throws InterruptedException {
        NamespaceManager.Builder builder = NamespaceManager.builder();
        try (NamespaceManager manager = (arguments.length > 1 ? builder.withoutTls() : builder).connect(arguments[0])) {
            manager.createNamespace("reached");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void aClientUsesTheSecretInItsEnvironmentUnlessItAsksForPlainText(boolean hasSecret) throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 1)) {
            if (hasSecret) {
                cluster.secret(SECRET);
            }
            cluster.startAll();
            ProcessBuilder client = new ProcessBuilder(
                    ProcessHandle.current().info().command().orElseThrow(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    SecretClusterTest.class.getName(),
                    cluster.endpoints());
            if (!hasSecret) {
                client.command().add("plain");
            }
            client.environment().put(ClusterSecret.VARIABLE, SECRET.text());
            Process process = client.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        }
    }

    @Test
    @Tag("slow")
    void aNodeLogsTheFirstPeerWhoseTlsDoesNotFit() throws Exception {
        PrintStream original = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try (TestCluster secured = TestCluster.of(folder.resolve("secured"), 1);
                TestCluster plain = TestCluster.start(folder.resolve("plain"), 1)) {
            secured.secret(SECRET);
            secured.startAll();

            for (int i = 0; i < 3; i++) {
                assertRefused(secured.endpoint(0), ClusterSecret.create("test"), "another secret");
                assertRefused(secured.raft(0), null, "uses TLS");
                assertRefused(plain.endpoint(0), SECRET, "does not use TLS");
            }

            for (String why : List.of("does not accept the certificate", "it has no TLS", "this node has none")) {
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() -> assertThat(
                                        log.toString(StandardCharsets.UTF_8).lines())
                                .filteredOn(line -> line.contains(why))
                                .singleElement()
                                .asString()
                                .contains("WHATNOT_SECRET"));
            }
            assertThat(log.toString(StandardCharsets.UTF_8)).doesNotContain("\tat io.netty");
        } finally {
            System.setErr(original);
        }
    }

    @Test
    @Tag("slow")
    void withAccessControlTheSecretIsAnAdministratorAndAPasswordIsItsUser() throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.secret(SECRET);
            cluster.access(new NodeConfig.Access(List.of("ada", ClusterSecret.USER), null, null, null));
            cluster.startAll();
            String follower = cluster.endpoint((cluster.awaitLeader() + 1) % 3);

            try (NamespaceManager holder = with(SECRET).followLeader(false).connect(follower)) {
                holder.access().add("reader", Permission.allow("n", "/", Right.READ));
                holder.access().grant("bob", "reader");
                holder.access().setPassword("bob", "a long password".toCharArray());
                holder.namespace("n").put("/a", Value.of("1"));

                assertThat(holder.access().whoAmI().user()).isEqualTo("WHATNOT_SECRET");
                assertThatThrownBy(() -> holder.access().removeUser("WHATNOT_SECRET"))
                        .hasMessageContaining("replace the secret");
                assertThatThrownBy(() -> holder.access().revoke("WHATNOT_SECRET", "administrator"))
                        .hasMessageContaining("replace the secret");
            }
            try (NamespaceManager bob = with(SECRET)
                    .requestTimeout(Duration.ofMinutes(3))
                    .credentials(Credentials.password("bob", "a long password"))
                    .followLeader(false)
                    .connect(follower)) {
                assertThat(bob.namespace("n").get("/a")).isPresent();
                assertThatThrownBy(() -> bob.admin().dropNamespace("n"))
                        .isInstanceOf(WhatnotException.class)
                        .hasMessageContaining("bob");
            }
        }
    }

    @Test
    @Tag("slow")
    void aRollingRotationKeepsTheClusterServing() throws Exception {
        try (TestCluster cluster = TestCluster.of(folder, 3)) {
            cluster.logOnDisk(true);
            cluster.secret(SECRET);
            cluster.startAll();
            ClusterSecret current = SECRET;
            int written = 0;

            for (int step = 1; step <= ClusterSecret.STEPS; step++) {
                ClusterSecret next = ClusterSecret.parse(current.next().text());
                cluster.secret(next);
                try (NamespaceManager behind = with(current).connect(cluster.endpoints());
                        NamespaceManager ahead = with(next).connect(cluster.endpoints())) {
                    for (int node = 0; node < cluster.size(); node++) {
                        cluster.stop(node);
                        cluster.start(node);
                        behind.namespace("n").put("/a", Value.of("" + ++written));
                        assertThat(ahead.namespace("n")
                                        .get("/a")
                                        .orElseThrow()
                                        .value()
                                        .text())
                                .isEqualTo("" + written);
                        cluster.awaitLeader();
                    }
                }
                current = next;
            }

            assertRefused(cluster.endpoint(0), SECRET, "another secret");
        }
    }
}
