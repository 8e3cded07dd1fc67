package io.whatnot.node.port.etcd.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.whatnot.node.net.BoundedListener;
import io.whatnot.node.net.LogLoop;
import io.whatnot.node.port.etcd.call.EtcdCall;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.Connections;
import io.whatnot.node.port.etcd.connection.TestEngine;
import io.whatnot.node.port.etcd.json.HealthPages;
import io.whatnot.node.port.etcd.json.JsonRoutes;
import io.whatnot.node.port.etcd.v3.PutRequest;
import io.whatnot.node.port.etcd.v3.RequestOp;
import io.whatnot.node.port.etcd.v3.TxnRequest;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both transports over real sockets, with methods that echo. */
@Timeout(120)
final class EtcdServerTest {
    private static final int MIB = 1 << 20;
    private static final int HUGE_BYTES = 24 * MIB;
    private static final PutRequest EMPTY = PutRequest.getDefaultInstance();
    private static final PutRequest A =
            EMPTY.toBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    private static final PutRequest LARGE =
            A.toBuilder().setValue(ByteString.copyFrom(new byte[MIB])).build();

    private final CountDownLatch hugeRepliesGone = new CountDownLatch(2);
    private final TestEngine engine = new TestEngine();
    private final LogLoop loop = new LogLoop(false);
    private final ExecutorService others = Executors.newSingleThreadExecutor();
    private final Connections connections = engine.connections(new Connections.Limits(16 * MIB, 16 * MIB), others);

    @SuppressWarnings("NullAway.Init")
    private EtcdServer server;

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        TxnRequest txn = TxnRequest.getDefaultInstance();
        List<EtcdMethod<?>> methods = List.of(
                EtcdMethod.unary("test/Echo", List.of("/echo"), EMPTY, EMPTY, this::echo),
                EtcdMethod.unary("test/Huge", List.of("/huge"), EMPTY, EMPTY, this::huge),
                EtcdMethod.unary("test/Txn", List.of(), txn, txn, EtcdCall::reply),
                new EtcdMethod<>("test/Each", List.of("/each"), EMPTY, EMPTY, Shape.BOTH_STREAM, true, Each::new),
                new EtcdMethod<>(
                        "test/Flood", List.of("/flood"), EMPTY, EMPTY, Shape.REPLIES_STREAM, true, Flood::new));
        HealthPages health = new HealthPages(new HealthPages.Node(
                () -> Optional.of("it knows no leader"), Optional::empty, () -> false, () -> true));
        EtcdMethod<?> metrics = EtcdMethod.unary(
                JsonRoutes.METRICS,
                List.of(),
                EMPTY,
                EMPTY,
                (call, request) -> call.reply(ByteString.copyFromUtf8("up 1\n")));
        server = new EtcdServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                BoundedListener.forEtcd(10, () -> {}, loop),
                connections,
                methods,
                new JsonRoutes(methods, new JsonRoutes.Pages("3.6.0", "1.2", health, metrics)));
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))
                .usePlaintext()
                .build();
    }

    @AfterEach
    void nothingStaysCountedAfterTheClientsHaveLeft() {
        channel.shutdownNow();
        try {
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(connections.counters())
                            .containsEntry("etcd_connections", 0L)
                            .containsEntry("etcd_buffered_bytes", 0L));
        } finally {
            server.close();
            loop.close();
            others.shutdown();
            engine.close();
        }
    }

    @Test
    void onePortServesGrpcAndJson() throws IOException {
        assertThat(call(channel, "Echo", A, CallOptions.DEFAULT)).isEqualTo(A);
        assertThat(call(channel, "Echo", LARGE, CallOptions.DEFAULT)).isEqualTo(LARGE);

        assertThat(exchange(post("/v3/echo", "", "{\"key\":\"YQ==\"}")
                        + post("/v3beta/echo?x", "", "")
                        + post("/v3/echo", "", "{")
                        + "GET /version HTTP/1.1\r\n\r\n"
                        + "GET /health HTTP/1.1\r\n\r\n"
                        + "GET /livez HTTP/1.1\r\nConnection: close\r\n\r\n"))
                .containsSubsequence(
                        "200 OK",
                        "{\"key\":\"YQ==\"}",
                        "200 OK",
                        "{}",
                        "400 Bad Request",
                        "\"code\":3",
                        "{\"etcdserver\":\"3.6.0\",\"etcdcluster\":\"3.6.0\",\"whatnot\":\"1.2\"}",
                        "503 Service Unavailable",
                        "{\"health\":\"false\",\"reason\":\"it knows no leader\"}",
                        "200 OK",
                        "ok\n");
    }

    @Test
    void eachHealthCheckHasAPathOfItsOwn() throws IOException {
        assertThat(get("/livez/serializable_read")).contains("200 OK").endsWith("\r\nok\n");
        assertThat(get("/readyz/data_corruption?verbose")).endsWith("\r\n[+]data_corruption ok\nok\n");
        assertThat(get("/readyz/serializable_read")).contains("200 OK");
        assertThat(get("/readyz/linearizable_read"))
                .contains("503")
                .endsWith("[-]linearizable_read failed: it knows no leader\n");
        assertThat(get("/readyz/non_learner")).contains("503", "is a learner");
        assertThat(get("/readyz")).contains("503", "[+]serializable_read ok", "[-]linearizable_read");
        assertThat(get("/readyz?exclude=linearizable_read&verbose"))
                .contains("200 OK")
                .endsWith("\r\n[+]data_corruption ok\n[+]serializable_read ok\nok\n");
        assertThat(get("/readyz/other")).contains("404");
    }

    private String get(String path) throws IOException {
        return exchange("GET " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n");
    }

    @Test
    void jsonAndPagesAlsoComeOverHttp2() throws Exception {
        try (Http2Client client = new Http2Client(server.port())) {
            assertThat(client.send("POST", "/v3/echo", "{\"key\":\"YQ==\"}").whole())
                    .isEqualTo("200 {\"key\":\"YQ==\"}");
            assertThat(client.send("POST", "/v3/echo", "{").whole()).startsWith("400 ");
            assertThat(client.send("POST", "/v3/missing", "{}").whole()).startsWith("404 ");
            assertThat(client.send("GET", "/metrics", "").whole()).isEqualTo("200 up 1\n");
            assertThat(client.send("GET", "/livez", "").whole()).isEqualTo("200 ok\n");
            assertThat(client.send("HEAD", "/livez", "").whole()).isEqualTo("200 ");
            assertThat(client.send(null, null, "").whole()).isEqualTo("reset");
            assertThat(client.send("POST", "/v3/each", "{\"lease\":1}{\"lease\":true}")
                            .whole())
                    .startsWith("200 {\"result\":{\"lease\":\"1\"}}\n{\"error\":");
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(connections.counters()).containsEntry("etcd_buffered_bytes", 0L));
        }
    }

    @Test
    void aJsonStreamOverHttp2GoesOnBeyondItsWindowAndEndsWithItsReset() throws Exception {
        String large = "{\"value\":\"" + "AAAA".repeat(25_000) + "\"}";
        try (Http2Client client = new Http2Client(server.port())) {
            Http2Client.Response echoes = client.send("POST", "/v3/each", large.repeat(60));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> echoes.soFar().lines().count() == 60);
            assertThat(connections.openCalls()).isOne();

            echoes.reset();
            await().atMost(Duration.ofSeconds(60)).until(() -> connections.openCalls() == 0);
        }
    }

    @Test
    void aJsonStreamHasOneObjectInEachChunkAndEndsWithItsError() throws IOException {
        assertThat(exchange(post("/v3/each", "Connection: close\r\n", "{\"lease\":1} {\"lease\":2}{\"lease\":true}")))
                .containsSubsequence(
                        "transfer-encoding: chunked",
                        "19\r\n{\"result\":{\"lease\":\"1\"}}\n\r\n19\r\n{\"result\":{\"lease\":\"2\"}}\n\r\n",
                        "{\"error\":{\"error\":\"the field lease of PutRequest must be",
                        "\"grpc_code\":3,\"http_code\":400")
                .endsWith("\r\n0\r\n\r\n");
    }

    @Test
    void bothTransportsPassOnHasleader() throws IOException {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        Channel demanding = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));

        assertThatThrownBy(() -> call(demanding, "Echo", A, CallOptions.DEFAULT))
                .hasMessage("UNAVAILABLE: etcdserver: no leader");
        assertThat(exchange(post("/v3/echo", "Grpc-Metadata-Hasleader: true\r\nConnection: close\r\n", "{}")))
                .contains("503 Service Unavailable")
                .endsWith("{\"error\":\"etcdserver: no leader\",\"code\":14,\"message\":\"etcdserver: no leader\"}");
    }

    @Test
    void aWebPageCanNotMakeCallsButAnyHostNameWill() throws IOException {
        assertThat(exchange(post("/v3/echo", "Host: alias.example\r\nOrigin: http://alias.example\r\n", "{}")
                        + post("/v3/echo", "Host: alias.example\r\nConnection: close\r\n", "{}")))
                .containsSubsequence("403 Forbidden", "refuses requests from web pages", "200 OK");
    }

    @Test
    void oversizedCompressedAndDeepRequestsFailOnlyTheirCall() {
        PutRequest oversized = A.toBuilder()
                .setValue(ByteString.copyFrom(new byte[Connection.MESSAGE_BYTES_MAX]))
                .build();
        TxnRequest nested = TxnRequest.getDefaultInstance();
        for (int i = 0; i < 60; i++) {
            nested = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
                    .build();
        }
        TxnRequest deep = nested;

        assertThatThrownBy(() -> call(channel, "Echo", oversized, CallOptions.DEFAULT))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "2097152");
        assertThatThrownBy(() -> call(channel, "Echo", A, CallOptions.DEFAULT.withCompression("gzip")))
                .hasMessageStartingWith("UNIMPLEMENTED")
                .extracting(Status::trailersFromThrowable)
                .extracting(trailers ->
                        trailers.get(Metadata.Key.of("grpc-accept-encoding", Metadata.ASCII_STRING_MARSHALLER)))
                .isEqualTo("identity");
        assertThatThrownBy(() -> call(channel, "Missing", A, CallOptions.DEFAULT))
                .hasMessageContainingAll("UNIMPLEMENTED", "/test/Missing");
        assertThatThrownBy(() -> call(channel, "Txn", deep, CallOptions.DEFAULT))
                .hasMessageContainingAll("INVALID_ARGUMENT", "not a valid TxnRequest", "nesting");
        assertThat(call(channel, "Echo", A, CallOptions.DEFAULT)).isEqualTo(A);
    }

    @Test
    void requestsThatWaitBeyondTheWindowOfTheirStreamAllArriveInOrder() throws Exception {
        List<Long> echoed = new CopyOnWriteArrayList<>();
        CompletableFuture<Status> end = new CompletableFuture<>();
        ClientCall<PutRequest, PutRequest> call =
                channel.newCall(descriptor("Each", MethodType.BIDI_STREAMING, EMPTY), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(PutRequest reply) {
                        echoed.add(reply.getLease());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        PutRequest part =
                A.toBuilder().setValue(LARGE.getValue().substring(0, 100_000)).build();
        LongStream.range(0, 60)
                .forEach(i -> call.sendMessage(part.toBuilder().setLease(i).build()));
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        connections.counters().getOrDefault("etcd_buffered_bytes", 0L) > CallTransport.WINDOW_BYTES);
        assertThat(call(channel, "Echo", LARGE, CallOptions.DEFAULT)).isEqualTo(LARGE);

        call.request(60);
        await().atMost(Duration.ofSeconds(60)).until(() -> echoed.size() == 60);

        assertThat(echoed).isEqualTo(LongStream.range(0, 60).boxed().toList());
        call.cancel("done", null);
        assertThat(end.get().getCode()).isEqualTo(Code.CANCELLED);
    }

    @Test
    void manyCancelledCallsLeaveTheConnectionOpen() {
        assertThat(call(channel, "Echo", A, CallOptions.DEFAULT)).isEqualTo(A);
        Iterator<PutRequest> lasting = ClientCalls.blockingServerStreamingCall(
                channel, descriptor("Flood", MethodType.SERVER_STREAMING, EMPTY), CallOptions.DEFAULT, EMPTY);
        for (int i = 0; i < 1_000; i++) {
            ClientCall<PutRequest, PutRequest> call =
                    channel.newCall(descriptor("Each", MethodType.BIDI_STREAMING, EMPTY), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.cancel("never mind", null);
        }

        assertThat(call(channel, "Echo", A, CallOptions.DEFAULT)).isEqualTo(A);
        assertThat(Iterators.size(lasting)).isEqualTo(Flood.REPLIES);
    }

    @Test
    void aServerThatStopsEndsStreamsSoThatClientsResumeThem() {
        Iterator<PutRequest> replies = ClientCalls.blockingServerStreamingCall(
                channel, descriptor("Each", MethodType.SERVER_STREAMING, EMPTY), CallOptions.DEFAULT, LARGE);
        assertThat(replies.next()).isEqualTo(LARGE);

        server.close();

        assertThatThrownBy(replies::hasNext).hasMessageStartingWith("UNAVAILABLE");
    }

    @Test
    @Tag("slow")
    void clientsThatNeverReadHoldLittleMemoryAndGetEverythingOnceTheyDo() throws IOException {
        Iterator<PutRequest> replies = ClientCalls.blockingServerStreamingCall(
                channel, descriptor("Flood", MethodType.SERVER_STREAMING, EMPTY), CallOptions.DEFAULT, EMPTY);
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write(post("/v3/flood", "Connection: close\r\n", "").getBytes(ISO_8859_1));
            await().atMost(Duration.ofSeconds(60)).until(() -> connections.openCalls() == 2);
            for (int i = 0; i < 200; i++) {
                assertThat(call(channel, "Echo", A, CallOptions.DEFAULT)).isEqualTo(A);
                assertThat(connections.counters().get("etcd_buffered_bytes")).isLessThan(2L * MIB);
            }

            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1).split("\"result\"", -1))
                    .hasSize(Flood.REPLIES + 1);
        }
        for (int i = 0; i < Flood.REPLIES; i++) {
            assertThat(replies.next().getLease()).isEqualTo(i);
        }
        assertThat(replies.hasNext()).isFalse();
    }

    @Test
    @Tag("slow")
    void aLargeReplyReachesASlowClientButDoesNotWaitForOneThatReadsNothing() throws Exception {
        try (Socket slow = connect();
                Socket deaf = connect()) {
            for (Socket each : List.of(slow, deaf)) {
                each.getOutputStream()
                        .write(post("/v3/huge", "Connection: close\r\n", "").getBytes(ISO_8859_1));
            }
            long received = 0;
            for (int count = MIB; count == MIB; received += count) {
                Thread.sleep(500); // the client is slow
                count = slow.getInputStream().readNBytes(MIB).length;
            }

            assertThat(received).isGreaterThan(HUGE_BYTES * 4L / 3);
            hugeRepliesGone.await();
            assertThat(connections.counters()).containsEntry("etcd_over_limit", 1L);
        }
    }

    @Test
    @Tag("slow")
    void requestsThatLackTheirEndCanNotFillTheMemory() throws IOException {
        try (Socket socket = connect()) {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            frame(out, Http2FrameTypes.SETTINGS, 0, new byte[0]);
            for (int stream = 1; stream < 200; stream += 2) {
                beginRequest(out, stream);
            }
            out.flush();

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(connections.counters()).doesNotContainEntry("etcd_over_limit", 0L));
            assertThat(connections.counters().get("etcd_buffered_bytes")).isBetween(4L * MIB, 9L * MIB);
            assertThat(call(channel, "Echo", LARGE, CallOptions.DEFAULT)).isEqualTo(LARGE);
        }
    }

    /** Announces a request of 1 MiB, and sends a fifth of it. */
    private static void beginRequest(DataOutputStream out, int stream) throws IOException {
        StringBuilder headers = new StringBuilder();
        for (String header :
                List.of(":method POST", ":path /test/Echo", "content-type application/grpc", "te trailers")) {
            headers.append('\0'); // a literal name and value follow, each behind its length
            for (String part : header.split(" ", -1)) {
                headers.append((char) part.length()).append(part);
            }
        }
        frame(out, Http2FrameTypes.HEADERS, stream, headers.toString().getBytes(ISO_8859_1));
        frame(
                out,
                Http2FrameTypes.DATA,
                stream,
                ByteBuffer.allocate(5).putInt(1, MIB).array());
        for (int i = 0; i < 13; i++) {
            frame(out, Http2FrameTypes.DATA, stream, new byte[16_000]);
        }
    }

    private static void frame(DataOutputStream out, byte type, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(type == Http2FrameTypes.HEADERS ? Http2Flags.END_HEADERS : 0);
        out.writeInt(stream);
        out.write(payload);
    }

    private void huge(EtcdCall call, PutRequest request) {
        PutRequest reply = A.toBuilder()
                .setValue(ByteString.copyFrom(new byte[HUGE_BYTES]))
                .build();
        call.reply(reply.toByteString(), hugeRepliesGone::countDown);
    }

    private void echo(EtcdCall call, PutRequest request) {
        if (call.caller().needsLeader()) {
            call.fail(EtcdError.ofEtcd(io.whatnot.core.grpc.Code.UNAVAILABLE, "no leader"));
        } else {
            others.execute(() -> call.reply(request));
        }
    }

    /** Echoes each request. Like a watch, it outlives the last one. */
    private record Each(EtcdCall call) implements EtcdCall.Listener<PutRequest> {
        @Override
        public void request(PutRequest request) {
            call.send(request);
        }

        @Override
        public void cancelled() {
            call.finish();
        }
    }

    /** Sends as fast as the client reads. */
    private static final class Flood implements EtcdCall.Listener<PutRequest> {
        static final int REPLIES = 500;

        private final EtcdCall call;
        private int sent;

        Flood(EtcdCall call) {
            this.call = call;
        }

        @Override
        public void request(PutRequest request) {
            ready();
        }

        @Override
        public void ready() {
            while (sent < REPLIES && call.hasRoom()) {
                call.send(A.toBuilder()
                        .setLease(sent++)
                        .setValue(LARGE.getValue().substring(0, sent % 2 == 0 ? 60_000 : 20_000))
                        .build());
            }
            if (sent == REPLIES) {
                call.finish();
            }
        }

        @Override
        public void cancelled() {
            call.finish();
        }
    }

    private static <M extends Message> M call(Channel channel, String name, M request, CallOptions options) {
        return ClientCalls.blockingUnaryCall(channel, descriptor(name, MethodType.UNARY, request), options, request);
    }

    private static <M extends Message> MethodDescriptor<M, M> descriptor(String name, MethodType type, M example) {
        return MethodDescriptor.newBuilder(ProtoUtils.marshaller(example), ProtoUtils.marshaller(example))
                .setFullMethodName("test/" + name)
                .setType(type)
                .build();
    }

    private static String post(String path, String headers, String body) {
        return "POST " + path + " HTTP/1.1\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.port());
    }

    /** Returns all that the server sends until it closes the connection. */
    private String exchange(String requests) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
