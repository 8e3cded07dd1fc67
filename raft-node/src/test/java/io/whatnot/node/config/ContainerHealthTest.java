package io.whatnot.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The image's health check, against a port that answers as a node does. */
@Timeout(120)
@StartsProcesses
final class ContainerHealthTest {
    @Test
    void withoutTlsTheStatusDecides() throws Exception {
        assertThat(exitCodeAfter("HTTP/1.1 200 OK\r\n\r\n")).isZero();
        assertThat(exitCodeAfter("HTTP/1.1 500 Internal Server Error\r\n\r\n")).isOne();
    }

    @Test
    void aNodeWithTlsIsAliveIfItClosesTheConnection() throws Exception {
        assertThat(exitCodeAfter("")).isZero();
        assertThat(exitCodeAfter("\u0015\u0003\u0003\u0000\u0002\u0002F"))
                .as("after an alert of TLS")
                .isZero();
    }

    @Test
    void aPortWithoutANodeIsNotHealthy() throws Exception {
        assertThat(check(FreePorts.endpoints(1).get(0)).waitFor()).isOne();
    }

    private static int exitCodeAfter(String answer) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process check = check("0.0.0.0:" + server.getLocalPort());
            try (Socket connection = server.accept()) {
                BufferedReader request = new BufferedReader(
                        new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
                assertThat(request.lines().takeWhile(line -> !line.isEmpty())).startsWith("GET /livez HTTP/1.1");
                assertThat(check.isAlive()).as("it waits for a node that hangs").isTrue();
                connection.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
            }
            return check.waitFor();
        }
    }

    private static Process check(String endpoint) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "../conf/container/health");
        builder.environment().put("WHATNOT_LISTEN_HTTP", endpoint);
        return builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    }
}
