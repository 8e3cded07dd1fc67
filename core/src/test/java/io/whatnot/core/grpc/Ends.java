package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A server and its clients, each either of this package or of grpc-java, behind one interface. */
final class Ends implements AutoCloseable {
    enum Kind {
        OURS,
        GRPC_JAVA
    }

    /** One end of a call. */
    abstract static class End {
        final BlockingQueue<BytesValue> received = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> closed = new CompletableFuture<>();
        final CompletableFuture<Boolean> halfClosed = new CompletableFuture<>();
        final AtomicInteger timesReady = new AtomicInteger();

        abstract void send(BytesValue message);

        /** For a client, OK ends its messages, and any other status cancels. */
        abstract void end(Status status);

        abstract boolean isReady();

        /** Begins to read. Our client needs none. */
        void read() {}
    }

    static final int CALLS_MAX = 8;
    static final int MESSAGE_BYTES_MAX = 4 << 20;

    private static final MethodDescriptor<BytesValue, BytesValue> METHOD =
            MethodDescriptor.<BytesValue, BytesValue>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName("test.Ends/Talk")
                    .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
                    .build();
    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    final BlockingQueue<End> served = new LinkedBlockingQueue<>();
    final BlockingQueue<String> tokens = new LinkedBlockingQueue<>();
    final List<ServerConnection> accepted = new CopyOnWriteArrayList<>();

    volatile ConnectionLimits limits =
            new ConnectionLimits(CALLS_MAX, 1 << 20, 8 << 10, MESSAGE_BYTES_MAX, 30_000, 600_000);

    @Nullable
    TlsCredentials ofServer;

    @Nullable
    TlsCredentials ofClient;

    @Nullable
    String compression;

    int port;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private Runnable goAway = () -> {};
    private Runnable stop = () -> {};

    void serve(Kind kind) throws IOException {
        if (kind == Kind.OURS) {
            serveOurs();
        } else {
            serveGrpcJava();
        }
        cleanups.push(stop);
    }

    /** The server takes no new calls, and lets the open ones continue. */
    void goAway() {
        goAway.run();
    }

    void stopServer() {
        stop.run();
    }

    /** Starts calls on one channel, with a deadline in milliseconds or 0. */
    LongFunction<End> client(Kind kind) {
        return kind == Kind.OURS ? ours() : grpcJava();
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    // ---- this package

    private abstract static class Ours extends End implements Call.Listener {
        @Override
        public void message(ByteString message) throws StatusException {
            received.add(Messages.parse(BytesValue.parser(), message));
        }

        @Override
        public void ready() {
            timesReady.incrementAndGet();
        }

        @Override
        public void closed(Status status) {
            closed.complete(status);
        }
    }

    private static final class OurServer extends Ours implements ServerCall.Listener {
        private final ServerCall call;

        OurServer(ServerCall call) {
            this.call = call;
            call.pause();
        }

        @Override
        void send(BytesValue message) {
            call.send(message);
        }

        @Override
        void end(Status status) {
            call.end(status);
        }

        @Override
        boolean isReady() {
            return call.isReady();
        }

        @Override
        void read() {
            call.executor().execute(call::resume);
        }

        @Override
        public void requestsEnded() {
            halfClosed.complete(true);
        }

        @Override
        public void invalid(Status why) {
            call.end(why);
        }
    }

    private static final class OurClient extends Ours {
        private final ClientCall call;

        OurClient(GrpcChannel channel, long millis) {
            call = channel.newCall("/" + METHOD.getFullMethodName(), this);
            if (millis > 0) {
                call.expireIn(millis);
            }
            call.start(Map.of(TOKEN.name(), "Bearer a"));
        }

        @Override
        void send(BytesValue message) {
            call.send(message);
        }

        @Override
        void end(Status status) {
            if (status.isOk()) {
                call.halfClose();
            } else {
                call.cancel(status);
            }
        }

        @Override
        boolean isReady() {
            return call.isReady();
        }
    }

    private void serveOurs() throws IOException {
        TlsContext tls = TlsContext.ofServer(ofServer, TlsContext.HTTP_2);
        Service service = (call, _, headers) -> {
            OurServer end = new OurServer(call);
            tokens.add(String.valueOf(headers.get(TOKEN.name())));
            served.add(end);
            return end;
        };
        Channel server = new ServerBootstrap()
                .group(loops.next())
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel socket) {
                        if (tls != null) {
                            tls.secure(socket);
                        }
                        accepted.add(ServerConnection.serve(socket, limits, service, new GrpcTargets.Counted()));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), port)
                .syncUninterruptibly()
                .channel();
        port = ((InetSocketAddress) server.localAddress()).getPort();
        goAway = () -> server.eventLoop().execute(() -> accepted.forEach(ServerConnection::goAway));
        stop = () -> {
            server.close().syncUninterruptibly();
            accepted.forEach(connection -> connection.socket().close().awaitUninterruptibly());
        };
    }

    private LongFunction<End> ours() {
        GrpcChannel channel = new GrpcChannel(
                "localhost",
                port,
                new GrpcChannel.Options(
                        loops.next(),
                        NioSocketChannel::new,
                        Thread::startVirtualThread,
                        TlsContext.ofClient(ofClient),
                        limits,
                        Map.of('\uf1a7', 3L)));
        cleanups.push(channel::close);
        return millis -> new OurClient(channel, millis);
    }

    // ---- grpc-java

    private static io.grpc.Status theirs(Status status) {
        return io.grpc.Status.fromCodeValue(status.code().value()).withDescription(status.text());
    }

    private void serveGrpcJava() throws IOException {
        TlsCredentials tls = ofServer;
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        tls == null
                                ? InsecureServerCredentials.create()
                                : TlsServerCredentials.newBuilder()
                                        .keyManager(tls.identity())
                                        .trustManager(tls.trust())
                                        .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                                        .build())
                .directExecutor()
                .maxConcurrentCallsPerConnection(CALLS_MAX)
                .flowControlWindow(1 << 20)
                .permitKeepAliveTime(1, TimeUnit.MILLISECONDS)
                .addService(ServerServiceDefinition.builder("test.Ends")
                        .addMethod(METHOD, this::begin)
                        .build())
                .build()
                .start();
        port = server.getPort();
        goAway = server::shutdown;
        stop = server::shutdownNow;
    }

    private io.grpc.ServerCall.Listener<BytesValue> begin(
            io.grpc.ServerCall<BytesValue, BytesValue> call, Metadata headers) {
        End end = new End() {
            @Override
            void send(BytesValue message) {
                call.sendMessage(message);
            }

            @Override
            void end(Status status) {
                call.close(theirs(status), new Metadata());
            }

            @Override
            boolean isReady() {
                return call.isReady();
            }

            @Override
            void read() {
                call.request(Integer.MAX_VALUE);
            }
        };
        call.sendHeaders(new Metadata());
        tokens.add(String.valueOf(headers.get(TOKEN)));
        served.add(end);
        return new io.grpc.ServerCall.Listener<>() {
            @Override
            public void onMessage(BytesValue message) {
                end.received.add(message);
            }

            @Override
            public void onHalfClose() {
                end.halfClosed.complete(true);
            }

            @Override
            public void onCancel() {
                end.closed.complete(new Status(Code.CANCELLED, ""));
            }

            @Override
            public void onComplete() {
                end.closed.complete(Status.OK);
            }
        };
    }

    private LongFunction<End> grpcJava() {
        TlsCredentials tls = ofClient;
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        tls == null
                                ? InsecureChannelCredentials.create()
                                : TlsChannelCredentials.newBuilder()
                                        .keyManager(tls.identity())
                                        .trustManager(tls.trust())
                                        .build())
                .directExecutor()
                .flowControlWindow(1 << 20)
                .build();
        cleanups.push(channel::shutdownNow);
        CallOptions options = CallOptions.DEFAULT.withCompression(compression);
        return millis -> start(channel.newCall(
                METHOD, millis == 0 ? options : options.withDeadlineAfter(millis, TimeUnit.MILLISECONDS)));
    }

    private static End start(io.grpc.ClientCall<BytesValue, BytesValue> call) {
        End end = new End() {
            @Override
            void send(BytesValue message) {
                call.sendMessage(message);
            }

            @Override
            void end(Status status) {
                if (status.isOk()) {
                    call.halfClose();
                } else {
                    call.cancel(status.text(), null);
                }
            }

            @Override
            boolean isReady() {
                return call.isReady();
            }

            @Override
            void read() {
                call.request(Integer.MAX_VALUE);
            }
        };
        Metadata headers = new Metadata();
        headers.put(TOKEN, "Bearer a");
        call.start(
                new io.grpc.ClientCall.Listener<>() {
                    @Override
                    public void onMessage(BytesValue message) {
                        end.received.add(message);
                    }

                    @Override
                    public void onReady() {
                        end.timesReady.incrementAndGet();
                    }

                    @Override
                    public void onClose(io.grpc.Status status, Metadata trailers) {
                        end.closed.complete(new Status(
                                Code.of(status.getCode().value()), Objects.toString(status.getDescription(), "")));
                    }
                },
                headers);
        return end;
    }
}
