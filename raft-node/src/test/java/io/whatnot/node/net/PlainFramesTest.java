package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.whatnot.core.wire.ClusterSecret;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.GrpcStreams;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.plain.Offer;
import io.whatnot.core.wire.plain.PlainClient;
import io.whatnot.node.raft.v1.RaftGrpc;
import io.whatnot.node.raft.v1.RaftMessages;
import io.whatnot.node.raft.v1.RaftMessages.Frame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of plain frames, with a server that sends each frame back. */
@Timeout(120)
final class PlainFramesTest {
    private static final int FRAME_BYTES_MAX = 4 << 20;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final LogLoop log = new LogLoop(false);
    private final LogLoop clientLoop = new LogLoop(false);
    private final PeerLoop loops = new PeerLoop();
    private final BoundedListener listener = BoundedListener.forNodes(100, log);
    private final Deque<Runnable> ends = new ArrayDeque<>();
    private final BlockingQueue<Served> served = new LinkedBlockingQueue<>();
    private final BlockingQueue<SocketChannel> sockets = new LinkedBlockingQueue<>();
    private final AtomicInteger messagesOfGrpc = new AtomicInteger();
    private ChannelCredentials credentials = NodeTransport.PLAIN_TEXT.toNodes();
    private int port;

    private record Served(
            FrameStream<Frame> stream, @Nullable LogLoop loop, End end) {}

    private static class End implements FrameListener<Frame> {
        final BlockingQueue<Frame> frames = new LinkedBlockingQueue<>();
        final CompletableFuture<StreamFailure> closed = new CompletableFuture<>();
        final AtomicInteger timesReady = new AtomicInteger();

        @Override
        public void frame(Frame frame) {
            frames.add(frame);
        }

        @Override
        public void ready() {
            timesReady.incrementAndGet();
        }

        @Override
        public void closed(StreamFailure why) {
            closed.complete(why);
        }
    }

    private static final class Client extends End {
        final FrameStream<Frame> stream;

        Client(ManagedChannel channel) {
            stream = GrpcStreams.client(RaftGrpc.newStub(channel)::exchange, this, PeerChannels::callingLoop);
        }

        Client echoes() throws InterruptedException {
            stream.send(numbered(1, 1));
            assertThat(frames.take()).isEqualTo(numbered(1, 1));
            return this;
        }
    }

    @AfterEach
    void stop() {
        ends.forEach(Runnable::run);
        listener.close();
        loops.close();
        clientLoop.close();
        log.close();
    }

    private static Frame numbered(long id, int bytes) {
        return Frame.newBuilder()
                .addMessages(RaftMessages.Message.newBuilder().setId(id).setBody(ByteString.copyFrom(new byte[bytes])))
                .build();
    }

    private void serve(NodeTransport transport) throws IOException {
        credentials = transport.toNodes();
        serve(GrpcPort.server(listener, ANY_PORT, transport.forNodes(), FRAME_BYTES_MAX));
    }

    private void serve(NettyServerBuilder builder) throws IOException {
        Server server = builder.addStreamTracerFactory(new ServerStreamTracer.Factory() {
                    @Override
                    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                        return new ServerStreamTracer() {
                            @Override
                            public void inboundMessage(int number) {
                                messagesOfGrpc.incrementAndGet();
                            }

                            @Override
                            public void outboundMessage(int number) {
                                messagesOfGrpc.incrementAndGet();
                            }
                        };
                    }
                })
                .addService(new RaftGrpc.RaftImplBase() {
                    @Override
                    public StreamObserver<Frame> exchange(StreamObserver<Frame> responses) {
                        return GrpcStreams.server(
                                responses, PlainFramesTest.this::echo, PeerChannels::callingLoop, () -> {});
                    }
                })
                .build()
                .start();
        ends.push(server::shutdownNow);
        port = server.getPort();
    }

    private End echo(FrameStream<Frame> stream) {
        End end = new End() {
            @Override
            public void frame(Frame frame) {
                stream.send(frame);
            }
        };
        served.add(new Served(stream, LogLoop.current(), end));
        return end;
    }

    private ManagedChannel closedLater(ManagedChannel channel) {
        ends.push(channel::shutdownNow);
        return channel;
    }

    private ManagedChannel channel() {
        return closedLater(PeerChannels.open("127.0.0.1:" + port, credentials, loops));
    }

    /** A channel whose sockets the test gets. Without an offer it is like a proxy, which passes only the header on. */
    private ManagedChannel tapped(boolean offers) {
        PlainClient plain = new PlainClient(Offer.PLAIN);
        ChannelFactory<SocketChannel> factory = () -> {
            SocketChannel socket = Sockets.available().channel();
            sockets.add(socket);
            return offers ? plain.prepare(socket) : socket;
        };
        return closedLater(NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
                .eventLoopGroup(clientLoop.loop())
                .channelFactory(factory)
                .intercept(plain)
                .directExecutor()
                .build());
    }

    /** From now on, the client's gRPC can't answer pings. */
    private static void mute(SocketChannel socket) {
        socket.pipeline().addAfter(socket.pipeline().firstContext().name(), null, new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ReferenceCountUtil.release(message);
                promise.setSuccess();
            }
        });
    }

    private static ChannelFuture inject(SocketChannel socket, String hex) {
        return socket.pipeline()
                .firstContext()
                .writeAndFlush(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
    }

    /** Sends from the first moment on, so the stream changes to plain frames while some are under way. */
    private static void assertOrder(Client client) throws InterruptedException {
        List<Frame> sent = new ArrayList<>();
        while (client.frames.isEmpty() && sent.size() < 5_000) {
            sent.add(numbered(sent.size(), sent.size() % 50 == 7 ? 100_000 : 10));
            client.stream.send(sent.get(sent.size() - 1));
            TimeUnit.MICROSECONDS.sleep(100);
        }
        for (int bytes : new int[] {0, 3 << 20, 10}) {
            sent.add(numbered(sent.size(), bytes));
            client.stream.send(sent.get(sent.size() - 1));
        }
        for (Frame frame : sent) {
            assertThat(client.frames.take().equals(frame)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesKeepTheirOrderAndThenPassGrpcBy(boolean tls) throws Exception {
        serve(tls ? NodeTransport.of(new CurrentSecret(ClusterSecret.create("test"))) : NodeTransport.PLAIN_TEXT);
        ManagedChannel channel = channel();

        for (int stream = 0; stream < 5; stream++) {
            Client client = new Client(channel);
            assertOrder(client);
            int before = messagesOfGrpc.get();
            client.echoes().echoes();
            assertThat(messagesOfGrpc).hasValue(before);
        }
    }

    @Test
    void aServerThatKnowsOnlyGrpcIsServedByGrpc() throws Exception {
        serve(NettyServerBuilder.forAddress(ANY_PORT).directExecutor());

        assertOrder(new Client(channel()));

        assertThat(messagesOfGrpc).hasValueGreaterThanOrEqualTo(8);
    }

    @Test
    void soIsAClientThatKnowsOnlyGrpcAndOneBehindAProxy() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);

        new Client(closedLater(PeerChannels.open("127.0.0.1:" + port))).echoes().echoes();
        new Client(tapped(false)).echoes().echoes();

        assertThat(messagesOfGrpc).hasValue(8);
    }

    @Test
    void theEndOfAStreamComesAfterItsMessages() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        Client closing = new Client(channel()).echoes();
        Client refused = new Client(channel()).echoes();
        served.take();
        FrameStream<Frame> refusing = served.take().stream;

        for (int i = 0; i < 20; i++) {
            closing.stream.send(numbered(i, 1 << 20));
            refusing.send(numbered(i, 1 << 20));
        }
        closing.stream.close();
        refusing.fail(new StreamFailure(StreamFailure.Kind.REFUSED, "not you"));

        assertThat(closing.closed.get()).isEqualTo(StreamFailure.CLOSED);
        assertThat(closing.frames.size()).isEqualTo(20);
        assertThat(refused.closed.get().message()).isEqualTo("not you");
        assertThat(refused.frames.size()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {FRAME_BYTES_MAX, 17 << 20})
    void aMessageThatIsTooLargeEndsItsStreamAndNoOther(int bytes) throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        ManagedChannel channel = channel();
        Client large = new Client(channel).echoes();
        Client other = new Client(channel).echoes();

        large.stream.send(numbered(1, bytes));

        assertThat(large.closed.get().message()).contains("larger than allowed");
        served.take().end.closed.get();
        other.echoes();
    }

    @Test
    void aMalformedMessageEndsItsStreamAndOneForNoStreamIsSkipped() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        ManagedChannel channel = tapped(true);
        Client first = new Client(channel).echoes();
        Client other = new Client(channel).echoes();

        inject(sockets.take(), "000002f10000000063ffff" + "000002f10000000001ffff");

        assertThat(first.closed.get().kind()).isEqualTo(StreamFailure.Kind.PROTOCOL);
        other.echoes();
    }

    @Test
    void whoSendsHalfAFrameOrNothingIsDisconnectedAndHarmsNobody() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        Client half = new Client(tapped(true)).echoes();
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), port);
                Socket hesitant = new Socket(InetAddress.getLoopbackAddress(), port)) {
            hesitant.getOutputStream().write(HexFormat.of().parseHex("505249202a20"));
            SocketChannel socket = sockets.take();
            inject(socket, "3ffffff10000000001aabb").sync();
            mute(socket);
            Client other = new Client(channel()).echoes();

            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(hesitant.getInputStream().read()).isEqualTo(-1);
            assertThat(half.closed.get().kind()).isEqualTo(StreamFailure.Kind.UNREACHABLE);
            other.echoes();
        }
    }

    @Test
    void aFrameMayTakeLongerThanAPingIsAwaited() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        Client slow = new Client(tapped(true)).echoes();
        SocketChannel socket = sockets.take();
        mute(socket);
        Frame frame = numbered(7, 60);

        inject(socket, "%06xf10000000001".formatted(frame.getSerializedSize()));
        for (byte each : frame.toByteArray()) {
            TimeUnit.MILLISECONDS.sleep(270);
            inject(socket, HexFormat.of().toHexDigits(each));
        }

        assertThat(slow.frames.poll(30, TimeUnit.SECONDS)).isEqualTo(frame);
        assertThat(slow.closed).isNotDone();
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
                try (Socket brief = new Socket(InetAddress.getLoopbackAddress(), port)) {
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
        new Client(channel()).echoes();
    }

    @Test
    void aClientThatDoesNotReadLeavesNothingWithEndedStreamsAndIsServedLater() throws Exception {
        serve(NodeTransport.PLAIN_TEXT);
        ManagedChannel channel = tapped(true);
        Client lasting = new Client(channel).echoes();
        Served toLasting = served.take();
        SocketChannel socket = sockets.take();
        socket.pipeline().addFirst("deaf", new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {}
        });
        socket.config().setAutoRead(false);
        Channel accepted = Objects.requireNonNull(listener.connection(socket.remoteAddress(), socket.localAddress()));

        for (int i = 0; i < 40; i++) {
            Client brief = new Client(channel);
            Served toBrief = served.take();
            toBrief.stream.send(numbered(i, 1 << 20));
            brief.stream.fail(StreamFailure.CLOSED);
            toBrief.end.closed.get();
        }
        int timesReady = toLasting.end.timesReady.get();
        toLasting.stream.send(numbered(7, 1 << 20));

        assertThat(accepted.isWritable()).isFalse();
        assertThat(accepted.bytesBeforeWritable()).isLessThan(2 << 20);
        assertThat(toLasting.stream.isReady()).isFalse();
        socket.pipeline().remove("deaf");
        socket.config().setAutoRead(true);
        assertThat(lasting.frames.take().getMessages(0).getId()).isEqualTo(7);
        await().atMost(Duration.ofSeconds(60)).until(() -> toLasting.end.timesReady.get() > timesReady);
        assertThat(toLasting.stream.isReady()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAConnectionForEntriesMovesToTheLoopOfTheLog(boolean tls) throws Exception {
        serve(tls ? NodeTransport.of(new CurrentSecret(ClusterSecret.create("test"))) : NodeTransport.PLAIN_TEXT);

        new Client(channel()).echoes();
        new Client(closedLater(PeerChannels.open("127.0.0.1:" + port, credentials, clientLoop))).echoes();

        assertThat(served.take().loop).isNull();
        assertThat(served.take().loop).isSameAs(log);
    }
}
