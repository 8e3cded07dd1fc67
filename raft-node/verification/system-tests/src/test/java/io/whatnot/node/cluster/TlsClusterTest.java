package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.Endpoints;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.node.config.NodeConfig;
import io.whatnot.node.raft.transport.PeerIds;
import io.whatnot.node.raft.transport.RaftNodeOptions;
import io.whatnot.node.raft.transport.RaftRpcClient;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose connections are encrypted, and who is kept out of it. */
final class TlsClusterTest {
    private static final Duration VALID = Duration.ofDays(30);
    private static final List<String> HOSTS = List.of("127.0.0.1", "localhost");

    @TempDir
    static Path certificates;

    @TempDir
    Path folder;

    private @Nullable TestCluster cluster;

    @BeforeAll
    static void makeCertificates() throws IOException {
        TrialAuthority ours = TrialAuthority.in(certificates.resolve("ours"));
        ours.issueForNodes("node", "test", HOSTS, VALID);
        ours.issueForNodes("elsewhere", "test", List.of("node.example"), VALID);
        ours.issueForNodes("stranger", "another", HOSTS, VALID);
        ours.issueForClient("alice", VALID);
        ours.issueForClient("expired", -10, Duration.ofDays(5));
        ours.issueForClient("early", 5, VALID);
        TrialAuthority foreign = TrialAuthority.in(certificates.resolve("foreign"));
        foreign.issueForClient("mallory", VALID);
        foreign.issueForNodes("node", "test", HOSTS, VALID);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Path file(String name) {
        return certificates.resolve(name);
    }

    private static NodeConfig.Tls nodesWith(String certificate, boolean clientsShow) {
        return new NodeConfig.Tls(
                file(certificate + ".pem"), file(certificate + ".key"), file("ours/ca.pem"), clientsShow);
    }

    private TestCluster start(int size, NodeConfig.Tls tls) throws IOException {
        TestCluster started = TestCluster.of(folder, size);
        cluster = started;
        started.tls(tls);
        started.startAll();
        return started;
    }

    private static NamespaceManager connect(TestCluster cluster, @Nullable Tls tls) {
        NamespaceManager.Builder builder = NamespaceManager.builder().requestTimeout(Duration.ofSeconds(2));
        return (tls == null ? builder : builder.tls(tls)).connect(cluster.endpoints());
    }

    private static void assertRefused(TestCluster cluster, @Nullable Tls tls, String why) {
        try (NamespaceManager manager = connect(cluster, tls)) {
            assertThatThrownBy(() -> manager.namespace("n").put("/a", Value.of("1")))
                    .isInstanceOf(WhatnotException.class)
                    .hasMessageContaining(why);
        }
    }

    @Test
    void clientsWorkByTlsWhileALeaderDies() throws Exception {
        TestCluster running = start(3, nodesWith("ours/node", true));
        Tls alice = Tls.trusting(file("ours/ca.pem")).showing(file("ours/alice.pem"), file("ours/alice.key"));

        try (NamespaceManager manager = NamespaceManager.builder().tls(alice).connect(running.endpoints())) {
            Namespace namespace = manager.namespace("n");
            namespace.put("/a", Value.of("1"));
            running.stop(running.awaitLeader());
            namespace.put("/a", Value.of("2"));

            assertThat(namespace.get("/a").orElseThrow().value().text()).isEqualTo("2");
        }
    }

    @Test
    void whoDoesNotShowACertificateOfTheAuthorityIsKeptOutWhereClientsHaveTo() throws Exception {
        TestCluster running = start(1, nodesWith("ours/node", true));

        assertRefused(running, null, "uses TLS");
        assertRefused(running, Tls.trusting(file("ours/ca.pem")), "it refused the TLS connection");
        assertRefused(
                running,
                Tls.trusting(file("ours/ca.pem")).showing(file("foreign/mallory.pem"), file("foreign/mallory.key")),
                "it refused the TLS connection");
        for (String name : List.of("ours/expired", "ours/early")) {
            assertRefused(
                    running,
                    Tls.trusting(file("ours/ca.pem")).showing(file(name + ".pem"), file(name + ".key")),
                    "it refused the TLS connection");
        }
    }

    @Test
    void aClientTalksToNoNodeThatItDoesNotTrust() throws Exception {
        TestCluster running = start(1, nodesWith("ours/elsewhere", false));

        assertRefused(running, Tls.trusting(file("foreign/ca.pem")), "its certificate is not accepted");
        assertRefused(running, Tls.trusting(file("ours/ca.pem")), "No subject alternative names matching");
    }

    @Test
    void onlyNodesOfTheClusterConnectToThePortForNodes() throws Exception {
        TestCluster running = start(1, nodesWith("ours/node", false));

        for (String certificate : List.of("ours/alice", "ours/stranger", "foreign/node")) {
            assertThat(canAskForVotes(running, certificate)).as(certificate).isFalse();
        }
        assertThat(canAskForVotes(running, "ours/node")).isTrue();
    }

    private static boolean canAskForVotes(TestCluster cluster, String certificate) throws Exception {
        NodeConfig.Tls tls = nodesWith(certificate, false);
        try (TlsFiles files = new TlsFiles(tls.certificate(), tls.key(), tls.authorities())) {
            RaftRpcClient client = new RaftRpcClient();
            client.configure(new RaftNodeOptions("test", "someone", null, false).with(files.toNodes("test")));
            try {
                client.invokeSync(
                        PeerIds.of(cluster.raft(0)).getEndpoint(),
                        PingRequest.newBuilder().setSendTimestamp(1).build(),
                        new InvokeContext(),
                        2_000);
                return true;
            } catch (RemotingException e) {
                return false;
            } finally {
                client.shutdown();
            }
        }
    }

    /** Slow loris: as many connections as one likes that never begin to talk, and some that send garbage. */
    @Test
    @Tag("slow")
    void whoConnectsAndSaysNothingOrGarbageIsClosedAndHarmsNobody() throws Exception {
        TestCluster running = start(3, nodesWith("ours/node", true));
        Tls alice = Tls.trusting(file("ours/ca.pem")).showing(file("ours/alice.pem"), file("ours/alice.key"));
        List<Socket> silent = new ArrayList<>();
        try (NamespaceManager manager = NamespaceManager.builder().tls(alice).connect(running.endpoints())) {
            for (int i = 0; i < 100; i++) {
                String endpoint = i % 2 == 0 ? running.endpoint(i % 3) : running.raft(i % 3);
                Socket socket = new Socket();
                socket.connect(Endpoints.address(endpoint));
                socket.setSoTimeout(30_000);
                if (i % 5 == 0) {
                    byte[] garbage = new byte[100_000];
                    new Random(i).nextBytes(garbage);
                    writeAsFarAsItIsTaken(socket, garbage);
                }
                silent.add(socket);
            }
            manager.namespace("n").put("/a", Value.of("1"));
            for (Socket socket : silent) {
                assertThat(isClosedByTheOtherEnd(socket)).isTrue();
            }
            manager.namespace("n").put("/a", Value.of("2"));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private static void writeAsFarAsItIsTaken(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closed) {
            assertThat(closed).hasMessageContaining("ipe"); // a broken pipe: it was closed in the middle
        }
    }

    private static boolean isClosedByTheOtherEnd(Socket socket) throws IOException {
        try {
            while (socket.getInputStream().read() >= 0) {
                // the alert that ends a TLS connection
            }
            return true;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Test
    @Tag("slow")
    void aNewCertificateIsUsedWithoutARestart() throws Exception {
        Path used = Files.createDirectories(folder.resolve("used"));
        Path certificate = used.resolve("node.pem");
        Path key = used.resolve("node.key");
        Files.copy(file("ours/elsewhere.pem"), certificate);
        Files.copy(file("ours/elsewhere.key"), key);
        TestCluster running = start(1, new NodeConfig.Tls(certificate, key, file("ours/ca.pem"), false));
        Tls trusting = Tls.trusting(file("ours/ca.pem"));
        assertRefused(running, trusting, "No subject alternative names matching");

        Files.copy(file("ours/node.key"), key, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(file("ours/node.pem"), certificate, StandardCopyOption.REPLACE_EXISTING);

        await().atMost(Duration.ofSeconds(30)).ignoreExceptions().untilAsserted(() -> {
            try (NamespaceManager manager = connect(running, trusting)) {
                manager.namespace("n").put("/a", Value.of("1"));
            }
        });
    }
}
