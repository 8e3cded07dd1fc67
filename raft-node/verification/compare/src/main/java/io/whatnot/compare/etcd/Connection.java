package io.whatnot.compare.etcd;

import com.google.protobuf.Message;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client directly on Netty's HTTP/2 codec. It shares the cores with the servers, so it does as little as it can.
 * Only its event loop may use it.
 */
final class Connection extends Http2FrameAdapter {
    private static final int WINDOW_BYTES = 16 << 20;
    private static final int PREFIX_BYTES = 5;
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString OK = AsciiString.cached("0");

    /** Gets the encoded replies of a call. The buffer is valid only until it returns. */
    interface Replies {
        void accept(ByteBuf reply) throws IOException;

        /** Whether the run goes on if the server answers that the call has timed out. */
        default boolean mayTimeOut() {
            return false;
        }
    }

    private static final class Call {
        final Replies replies;

        @Nullable
        ByteBuf incomplete;

        Call(Replies replies) {
            this.replies = replies;
        }
    }

    private final URI server;
    private final Consumer<String> failure;
    private final Http2ConnectionHandler codec;
    private final Channel channel;
    private final ChannelHandlerContext context;
    private final Map<String, Http2Headers> headers = new HashMap<>();
    private final IntObjectMap<Call> calls = new IntObjectHashMap<>();
    private boolean willFlush;

    /** Call it outside the event loop. */
    Connection(EventLoop loop, URI server, Consumer<String> failure) throws InterruptedException {
        this.server = server;
        this.failure = failure;
        codec = new Http2ConnectionHandlerBuilder()
                .server(false)
                .frameListener(this)
                .validateHeaders(false)
                .gracefulShutdownTimeoutMillis(0)
                .initialSettings(new Http2Settings().pushEnabled(false).initialWindowSize(WINDOW_BYTES))
                .build();
        channel = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(codec)
                .connect(server.getHost(), server.getPort())
                .sync()
                .channel();
        context = channel.pipeline().context(codec);
        loop.submit(() -> {
                    codec.decoder()
                            .flowController()
                            .incrementWindowSize(codec.connection().connectionStream(), WINDOW_BYTES);
                    return channel.flush();
                })
                .sync();
        channel.closeFuture().addListener(closed -> {
            if (!calls.isEmpty()) {
                failure.accept(server + " has closed the connection");
            }
        });
    }

    /** Starts a call with one request. If it is not the last, the call stays open until the connection ends. */
    void call(String method, Message request, boolean isLast, Replies replies) {
        int stream = codec.connection().local().incrementAndGetNextStreamId();
        calls.put(stream, new Call(replies));
        byte[] bytes = request.toByteArray();
        ByteBuf data = context.alloc()
                .buffer(PREFIX_BYTES + bytes.length)
                .writeByte(0)
                .writeInt(bytes.length)
                .writeBytes(bytes);
        codec.encoder()
                .writeHeaders(
                        context,
                        stream,
                        headers.computeIfAbsent(method, this::headersOf),
                        0,
                        false,
                        context.newPromise());
        codec.encoder().writeData(context, stream, data, 0, isLast, context.newPromise());
        if (!willFlush) {
            willFlush = true;
            context.executor().execute(() -> {
                willFlush = false;
                channel.flush();
            });
        }
    }

    private Http2Headers headersOf(String method) {
        return new DefaultHttp2Headers()
                .method(AsciiString.of("POST"))
                .scheme(AsciiString.of("http"))
                .authority(AsciiString.of(server.getAuthority()))
                .path(AsciiString.of("/etcdserverpb." + method))
                .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
                .add(AsciiString.of("te"), AsciiString.of("trailers"));
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean ends) {
        int consumed = data.readableBytes() + padding;
        Call call = calls.get(stream);
        if (call != null) {
            ByteBuf bytes = call.incomplete == null ? data : call.incomplete.writeBytes(data);
            while (bytes.readableBytes() >= PREFIX_BYTES
                    && bytes.readableBytes() >= PREFIX_BYTES + bytes.getInt(bytes.readerIndex() + 1)) {
                deliver(call, bytes.readSlice(bytes.skipBytes(1).readInt()));
            }
            if (!bytes.isReadable()) {
                call.incomplete = null;
            } else {
                call.incomplete =
                        call.incomplete == null ? Unpooled.buffer().writeBytes(bytes) : bytes.discardReadBytes();
            }
        }
        return consumed;
    }

    private void deliver(Call call, ByteBuf reply) {
        try {
            call.replies.accept(reply);
        } catch (IOException e) {
            failure.accept(server + " has sent a wrong reply: " + e.getMessage());
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int stream,
            Http2Headers read,
            int parent,
            short weight,
            boolean exclusive,
            int padding,
            boolean ends) {
        Call call = ends ? calls.remove(stream) : null;
        if (call != null
                && !OK.contentEquals(read.get(STATUS, ""))
                && !(call.replies.mayTimeOut()
                        && read.get("grpc-message", "").toString().contains("request timed out"))) {
            failure.accept(server + " has refused a call: " + read);
        }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long error) {
        if (calls.remove(stream) != null) {
            failure.accept(server + " has reset a call with the error " + error);
        }
    }

    void close() {
        calls.clear();
        channel.close();
    }
}
