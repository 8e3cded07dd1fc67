package io.whatnot.node.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Value;
import io.whatnot.core.testing.FreePorts;
import io.whatnot.core.testing.StartsProcesses;
import io.whatnot.core.wire.Endpoints;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Speaks HTTP/2 (RFC 9113) by hand, because a gRPC client never gives its server a window of 0 bytes. */
@Timeout(180)
@StartsProcesses
final class UnreadAnswersLogClusterTest {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_HEADERS = 4;
    private static final byte[] WINDOW_OF_ZERO = {0, 4, 0, 0, 0, 0};
    private static final byte[] EMPTY_HELLO = {0, 0, 0, 0, 2, 0x0a, 0};

    @Test
    void clientsThatLeaveWithUnreadAnswersDoNotFillTheLog(@TempDir Path folder) throws Exception {
        List<String> endpoints = FreePorts.endpoints("127.0.0.1", 2);
        List<String> arguments = List.of(
                "--cluster=test",
                "--node=n1",
                "--data=" + folder.resolve("data"),
                "--nodes=n1=" + endpoints.get(0) + "/" + endpoints.get(1));
        try (NodeProcess node = NodeProcess.start(folder.resolve("log"), NodeProcess.class, List.of(), arguments)) {
            await().atMost(Duration.ofSeconds(60)).until(() -> node.output().contains("serves clients at"));

            for (int i = 0; i < 20; i++) {
                leaveWithUnreadAnswer(Endpoints.port(endpoints.get(0)));
            }

            try (NamespaceManager client = NamespaceManager.connect(endpoints.get(0))) {
                client.namespace("shop").put("/a", Value.of("1"));
            }
            assertThat(node.output()).doesNotContain("Exception");
        }
    }

    private static void leaveWithUnreadAnswer(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            send(out, SETTINGS, 0, 0, WINDOW_OF_ZERO);
            send(out, HEADERS, END_HEADERS, 1, headers());
            send(out, DATA, 0, 1, EMPTY_HELLO);

            DataInputStream in = new DataInputStream(socket.getInputStream());
            int lengthAndType;
            do {
                lengthAndType = in.readInt();
                in.skipNBytes(5L + (lengthAndType >>> 8));
            } while ((lengthAndType & 0xff) != HEADERS);
        }
    }

    private static byte[] headers() {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (String header : List.of(
                ":method POST",
                ":scheme http",
                ":path /whatnot.v1.Whatnot/Control",
                ":authority localhost",
                "content-type application/grpc",
                "te trailers")) {
            block.write(0); // a name and a value follow, each with its length
            for (String text : header.split(" ", 2)) {
                block.write(text.length());
                block.writeBytes(text.getBytes(US_ASCII));
            }
        }
        return block.toByteArray();
    }

    private static void send(DataOutputStream out, int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt((payload.length << 8) | type);
        out.write(flags);
        out.writeInt(stream);
        out.write(payload);
    }
}
