package io.whatnot.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.whatnot.core.grpc.Ends.End;
import io.whatnot.core.grpc.Ends.Kind;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.ListedKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the server does about clients that are slow, silent, hostile or no longer trusted. */
@Timeout(120)
final class ServerConnectionTest {
    static final String PREFACE = "505249202a20485454502f322e300d0a0d0a534d0d0a0d0a" + "000000040000000000";

    /** POST, http, /, and the content type of gRPC. */
    static final String CALL =
            "838684" + "0f1010" + HexFormat.of().formatHex("application/grpc".getBytes(StandardCharsets.US_ASCII));

    private static final BytesValue LARGE = BytesValue.of(ByteString.copyFrom(new byte[1 << 20]));

    @AutoClose
    private final Ends ends = new Ends();

    static String frame(int type, int flags, int stream, String content) {
        return "%06x%02x%02x%08x%s".formatted(content.length() / 2, type, flags, stream, content);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ends.port));
        socket.getOutputStream().write(HexFormat.of().parseHex(PREFACE));
        return socket;
    }

    /** Sends frames, and reads nothing, until the server closes the connection. Returns whether it has. */
    private boolean isCutOff(int count, IntFunction<String> frames) throws IOException {
        try (Socket socket = connect()) {
            OutputStream out = socket.getOutputStream();
            for (int i = 0; i < count; i += 100) {
                out.write(HexFormat.of()
                        .parseHex(IntStream.range(i, i + 100).mapToObj(frames).collect(Collectors.joining())));
            }
            return false;
        } catch (SocketException closed) {
            return true;
        }
    }

    private void assertServes() throws InterruptedException {
        ends.served.clear();
        End client = ends.client(Kind.OURS).apply(0);
        await().until(client::isReady);
        await().until(() -> ends.served.stream().anyMatch(End::isReady));
    }

    @Test
    void floodsOfPingsSettingsRefusalsAndHeadersEndTheirConnection() throws Exception {
        ends.serve(Kind.OURS);
        assertThat(isCutOff(20_000_000, _ -> frame(6, 0, 0, "00".repeat(8)))).isTrue();
        assertThat(isCutOff(20_000_000, _ -> frame(4, 0, 0, ""))).isTrue();
        assertThat(isCutOff(20_000_000, i -> frame(1, 5, 2 * i + 1, "828684"))).isTrue();
        assertThat(isCutOff(20_000_000, i -> frame(1, 4, 2 * i + 1, CALL))).isTrue();
        assertThat(isCutOff(1_000_000, i -> frame(i == 0 ? 1 : 9, 0, 1, "000161" + "0162")))
                .isTrue();
        assertServes();
    }

    @ParameterizedTest
    @EnumSource
    void openCallsGetAStatusBeforeTheirConnectionCloses(Kind kind) throws Exception {
        ends.serve(Kind.OURS);
        End client = ends.client(kind).apply(0);
        End server = ends.served.take();

        ends.accepted.getFirst().socket().close();

        assertThat(client.closed.get()).isEqualTo(ServerConnection.CLOSING);
        assertThat(server.closed.get()).isEqualTo(ServerConnection.CLOSING);
    }

    @Test
    void cancelledCallsLeaveNothingOpen() throws Exception {
        ends.serve(Kind.OURS);
        try (Socket socket = connect()) {
            for (int id = 1; id < 20_000; id += 2) {
                socket.getOutputStream()
                        .write(HexFormat.of()
                                .parseHex(frame(1, 4, id, CALL)
                                        + frame(0, 0, id, "00003fffff")
                                        + frame(3, 0, id, "00000008")));
                assertThat(ends.served.take().closed.get().code()).isEqualTo(Code.CANCELLED);
            }
            ServerConnection http2 = ends.accepted.getFirst();
            assertThat(http2.socket()
                            .eventLoop()
                            .submit(http2.connection()::numActiveStreams)
                            .get())
                    .isZero();
        }
    }

    @Test
    void repliesThatAreNotReadWaitInTheirCallAndGoWithIt() throws Exception {
        ends.serve(Kind.OURS);
        LongFunction<End> calls = ends.client(Kind.GRPC_JAVA);
        for (int i = 0; i < 20; i++) {
            End deaf = calls.apply(0);
            End server = ends.served.take();
            IntStream.range(0, 4).forEach(_ -> server.send(LARGE));
            assertThat(server.isReady()).isFalse();
            deaf.end(new Status(Code.CANCELLED, ""));
            server.closed.get();
        }
        End slow = calls.apply(0);
        End server = ends.served.take();
        IntStream.range(0, 4).forEach(_ -> server.send(LARGE));
        assertThat(ends.accepted.getFirst().socket().bytesBeforeWritable()).isLessThan(1 << 20);
        slow.read();
        await().until(() -> slow.received.size() == 4 && server.isReady() && server.timesReady.get() > 0);
    }

    @Test
    void itReadsGzip() throws Exception {
        ends.compression = "gzip";
        ends.serve(Kind.OURS);
        ends.client(Kind.GRPC_JAVA).apply(0).send(LARGE);
        End server = ends.served.take();
        server.read();
        assertThat(server.received.take().equals(LARGE)).isTrue();
    }

    @Test
    void aClientThatAnswersNoPingIsClosedAndOneThatDoesStays() throws Exception {
        ends.limits = new ConnectionLimits(8, 1 << 20, 8 << 10, 1 << 20, 1_000, 600_000);
        ends.serve(Kind.OURS);
        End quiet = ends.client(Kind.GRPC_JAVA).apply(0);
        End toQuiet = ends.served.take();
        for (int round = 0; round < 2; round++) {
            try (Socket mute = connect()) {
                mute.getOutputStream().write(HexFormat.of().parseHex(frame(1, 4, 1, CALL)));
                assertThat(ends.served.take().closed.get().code()).isEqualTo(Code.CANCELLED);
            }
        }
        assertThat(List.of(quiet.closed, toQuiet.closed)).noneMatch(Future::isDone);
    }

    @ParameterizedTest
    @EnumSource
    void anIdleConnectionIsClosedAndTheNextCallMakesAnother(Kind client) throws Exception {
        ends.serve(Kind.OURS);
        LongFunction<End> calls = ends.client(client);
        ends.limits = new ConnectionLimits(8, 1 << 20, 8 << 10, 1 << 20, 30_000, 200);
        for (int round = 1; round <= 2; round++) {
            End call = calls.apply(0);
            call.read();
            ends.served.take().end(Status.OK);
            assertThat(call.closed.get()).isEqualTo(Status.OK);
            assertThat(ends.accepted).hasSize(round);
            ends.accepted.getLast().socket().closeFuture().await();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyThatIsNoLongerListedLosesItsConnectionAndCannotResumeItsSession(Kind client) throws Exception {
        AtomicBoolean isListed = new AtomicBoolean(true);
        TlsCredentials listing = new CurrentSecret(
                        ClusterSecret.create("test"),
                        _ -> isListed.get() ? ListedKeys.Verdict.LISTED : ListedKeys.Verdict.NOT_LISTED)
                .forPeers();
        assertThat(listing.recheckMillis()).isPositive();
        ends.ofServer = new TlsCredentials(listing.identity(), listing.trust(), true, 50);
        ends.ofClient = new CurrentSecret(ClusterSecret.create("test"), _ -> ListedKeys.Verdict.LISTED).toNodes();
        ends.serve(Kind.OURS);
        LongFunction<End> calls = ends.client(client);
        End open = calls.apply(0);
        ends.served.take();

        isListed.set(false);

        assertThat(open.closed.get().code()).isEqualTo(Code.UNAVAILABLE);
        assertThat(calls.apply(0).closed.get().code()).isEqualTo(Code.UNAVAILABLE);
        assertThat(ends.served).isEmpty();
    }
}
