package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.fuzz.Corpus;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.testing.TestSize;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the TLS handshake at all ports of a running node. {@code -Dhandshakes.rounds=1000} runs it for longer. */
@Timeout(900)
@Tag("slow")
@StartsProcesses
final class DamagedHandshakesClusterTest {
    private static final int ROUNDS = TestSize.of("handshakes.rounds", 4, 40);

    @TempDir
    Path folder;

    static List<Boolean> tlsOfJdk() {
        return TestSize.isFull() ? List.of(true, false) : List.of(false);
    }

    @ParameterizedTest(name = "with the TLS of the JDK: {0}")
    @MethodSource("tlsOfJdk")
    void aStrangerCanNeitherStopANodeNorFillItsLog(boolean tlsOfJdk) throws Exception {
        List<String> endpoints = FreePorts.endpoints("127.0.0.1", 3);
        try (NodeProcess node = start(endpoints, tlsOfJdk)) {
            await().atMost(Duration.ofSeconds(60)).until(() -> node.output().contains("serves clients at"));

            fuzz(endpoints);

            try (NamespaceManager client = NamespaceManager.builder()
                    .tls(Tls.trusting(folder.resolve("ca.pem")))
                    .connect(endpoints.get(0))) {
                client.namespace("shop").put("/a", Value.of("1"));
            }
            assertThat(node.output()
                            .lines()
                            .filter(line -> line.contains("Exception") || line.contains("[ERROR]"))
                            .limit(5))
                    .isEmpty();
            assertThat(node.output().lines().count()).isLessThan(50);
        }
    }

    private NodeProcess start(List<String> endpoints, boolean tlsOfJdk) throws IOException {
        TrialAuthority.in(folder).issueForNodes("node", "test", List.of("127.0.0.1"), Duration.ofDays(90));
        return NodeProcess.start(
                folder.resolve("log"),
                NodeProcess.class,
                List.of("-Dio.netty.handler.ssl.noOpenSsl=" + tlsOfJdk),
                List.of(
                        "--cluster=test",
                        "--node=n1",
                        "--data=" + folder.resolve("data"),
                        "--nodes=n1=" + endpoints.get(0) + "/" + endpoints.get(1),
                        "--listen.http=" + endpoints.get(2),
                        "--tls.certificate=" + folder.resolve("node.pem"),
                        "--tls.key=" + folder.resolve("node.key"),
                        "--tls.authorities=" + folder.resolve("ca.pem")));
    }

    /** The first round sends the seeds unchanged. Later rounds change up to seven of their bytes. */
    private static void fuzz(List<String> endpoints) throws IOException {
        List<byte[]> seeds = Corpus.of("tls-handshake");
        Random random = new Random(1);
        for (int round = 0; round < ROUNDS; round++) {
            for (byte[] seed : seeds) {
                byte[] input = seed.clone();
                for (int i = 0; i < round % 8; i++) {
                    input[random.nextInt(input.length)] = (byte) random.nextInt();
                }
                for (String endpoint : endpoints) {
                    sendAndAwaitClose(endpoint, input);
                }
            }
        }
        System.out.println("handshakes sent: " + ROUNDS * seeds.size() * endpoints.size());
    }

    private static void sendAndAwaitClose(String endpoint, byte[] input) throws IOException {
        URI address = URI.create("//" + endpoint);
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(input);
            try {
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (SocketException reset) {
                // The node has closed the connection before it read all bytes. A time-out is no SocketException.
            }
        }
    }
}
