package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.BoolValue;
import io.whatnot.core.grpc.ConnectionLimits;
import io.whatnot.core.grpc.GrpcChannel;
import io.whatnot.core.grpc.UnaryReply;
import io.whatnot.core.grpc.UnaryRequest;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a port receives its connections. */
@Timeout(120)
final class GrpcPortTest {
    /** So large that the port has room for exactly four, with any heap below 64 GiB. */
    private static final int MESSAGE_BYTES_MAX = 1 << 30;

    private final LogLoop log = new LogLoop(false);
    private final LogLoop clientLoop = new LogLoop(false);
    private final PeerLoop loops = new PeerLoop();
    private final BoundedListener listener = BoundedListener.forNodes(100, log);
    private final Deque<Runnable> ends = new ArrayDeque<>();
    private String endpoint = "";
    private int port;
    private long pingMillis = 5_000;

    @AfterEach
    void stop() {
        ends.forEach(Runnable::run);
        loops.close();
        clientLoop.close();
        log.close();
    }

    private void serve(NodeTransport transport) throws IOException {
        GrpcPort server = new GrpcPort(
                listener,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                transport.forNodes(),
                new ConnectionLimits(10, 1 << 16, 1 << 13, MESSAGE_BYTES_MAX, pingMillis, 60_000),
                (call, _, _) -> new UnaryRequest(call, _ -> call.reply(BoolValue.of(log.isCurrent()))));
        ends.push(server::close);
        port = server.port();
        endpoint = "127.0.0.1:" + port;
    }

    /** Returns whether the call was served on the log's loop. */
    private boolean call(GrpcChannel channel) {
        ends.push(channel::close);
        return UnaryReply.call(
                        channel,
                        "/test/Call",
                        BoolValue.of(true),
                        BoolValue.parser(),
                        60_000,
                        call -> call.start(Map.of()))
                .join()
                .getValue();
    }

    @Test
    void whoSendsHalfAPrefaceOrNothingIsDisconnectedAndHarmsNobody() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        try (Socket silent = connect();
                Socket hesitant = connect()) {
            hesitant.getOutputStream().write(HexFormat.of().parseHex("505249202a20"));
            assertThat(call(PeerChannels.open(endpoint, null, loops))).isFalse();
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(hesitant.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void unfinishedMessagesGetAShareOfTheHeapUntilTheirConnectionEnds() throws Exception {
        pingMillis = 60_000;
        serve(NodeTransport.PLAIN_TEXT);
        try (Socket greedy = connect();
                Socket second = connect()) {
            assertThat(beginLargeMessages(greedy)).isEqualTo(2);
            assertThat(beginLargeMessages(second)).isOne();
            call(PeerChannels.open(endpoint, null, loops));
        }

        await().until(() -> {
            try (Socket next = connect()) {
                return beginLargeMessages(next) == 2;
            }
        });
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    /** Begins five calls with the prefix of a message each, and returns how many the port takes before it refuses one. */
    private static int beginLargeMessages(Socket socket) throws IOException {
        HexFormat hex = HexFormat.of();
        String headers = "838684" + "0f1010" + hex.formatHex("application/grpc".getBytes(StandardCharsets.US_ASCII));
        StringBuilder frames =
                new StringBuilder("505249202a20485454502f322e300d0a0d0a534d0d0a0d0a" + "000000040000000000");
        for (int stream = 1; stream < 10; stream += 2) {
            frames.append("%06x0104%08x%s".formatted(headers.length() / 2, stream, headers))
                    .append("0000050000%08x00%08x".formatted(stream, MESSAGE_BYTES_MAX));
        }
        socket.getOutputStream().write(hex.parseHex(frames));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if (stream > 0) {
                return stream / 2;
            }
        }
    }

    @Test
    void connectionsThatEndWhileTheyAreReceivedLeaveNothingAndNoWarning() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        byte[] offer = HexFormat.of()
                .parseHex("505249202a20485454502f322e300d0a0d0a534d0d0a0d0a" + "000006040000000000f1a700000003");
        PrintStream err = System.err;
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try {
            for (int i = 0; i < 90; i++) {
                try (Socket brief = connect()) {
                    brief.setSoLinger(i % 2 == 0, 0);
                    brief.getOutputStream().write(offer);
                    LockSupport.parkNanos(i * 20_000L);
                }
            }
            await().atMost(Duration.ofSeconds(60)).until(() -> listener.connections() == 0);
        } finally {
            System.setErr(err);
        }

        assertThat(logged.toString(StandardCharsets.UTF_8)).doesNotContain("WARN io.netty");
        call(PeerChannels.open(endpoint, null, loops));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAConnectionForEntriesMovesToTheLoopOfTheLog(boolean tls) throws Exception {
        NodeTransport transport =
                tls ? NodeTransport.of(new CurrentSecret(ClusterSecret.create("test"))) : NodeTransport.PLAIN_TEXT;
        serve(transport);
        assertThat(call(PeerChannels.open(endpoint, transport.toNodes(), loops)))
                .isFalse();
        assertThat(call(PeerChannels.open(endpoint, transport.toNodes(), clientLoop)))
                .isTrue();
    }
}
