package io.whatnot.node.port.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.PlainStream;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/2 connection, with a {@link GrpcCall} for each stream of gRPC. It passes other streams on. Netty does the
 * framing and the flow control.
 */
public final class GrpcConnection extends Http2ConnectionHandler implements GrpcMessages.Memory {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);

    /** Bytes leave this window as they arrive, so a stream that waits does not hold up the others. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    private final Connection client;
    private final GrpcMethods methods;
    private final PlainStream.Server others;
    private final Http2Connection.PropertyKey calls = connection().newKey();

    @SuppressWarnings("NullAway.Init") // set when Netty adds the handler
    private ChannelHandlerContext context;

    private boolean willFlush;

    GrpcConnection(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            Connection client,
            GrpcMethods methods,
            PlainStream.Server others) {
        super(decoder, encoder, settings);
        this.client = client;
        this.methods = methods;
        this.others = others;
        Streams streams = new Streams();
        decoder.frameListener(streams);
        connection().addListener(streams);
    }

    /** Adds the handlers for HTTP/2 to a connection. */
    public static void serve(Channel channel, Connection client, GrpcMethods methods, PlainStream.Server others) {
        GrpcConnection http2 = new Http2Setup(client, methods, others).create();
        channel.pipeline().addLast(new SmallWrites(), new Liveness(http2), http2);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        super.handlerAdded(added);
        decoder().flowController().incrementWindowSize(connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        flushSoon();
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object bytes) {
        client.gather(() -> {
            try {
                super.channelRead(context, bytes);
            } catch (Exception e) {
                onError(context, false, e);
            }
        });
    }

    /** When the node stops, the client learns to begin its next calls elsewhere. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ignored, Object event) {
        if (event == Connection.Event.STOPPING) {
            goAway(
                    context,
                    connection().remote().lastStreamCreated(),
                    Http2Error.NO_ERROR.code(),
                    Unpooled.EMPTY_BUFFER,
                    context.newPromise());
            flushSoon();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        LOG.debug("the connection of an etcd client has failed: {}", cause.toString());
        context.close();
    }

    /** Netty reports a breach of the protocol to the client. Anything else is a bug of ours, or a broken socket. */
    @Override
    public void onError(ChannelHandlerContext ignored, boolean isOutbound, Throwable cause) {
        if (cause instanceof RuntimeException && !(cause.getCause() instanceof IOException) && !isOutbound) {
            LOG.error("the connection of an etcd client failed because of a bug. Please report it", cause);
        }
        super.onError(context, isOutbound, cause);
    }

    // ---- for calls

    @Override
    public void reserve(long bytes) throws RefusedCall {
        client.reserve(bytes);
    }

    @Override
    public void release(long bytes) {
        client.release(bytes);
    }

    ByteBufAllocator buffers() {
        return context.alloc();
    }

    /** For any thread. */
    void onEventLoop(ByteBuf bytes, Consumer<ByteBuf> action) {
        if (context.executor().inEventLoop()) {
            action.accept(bytes);
        } else if (!later(() -> action.accept(bytes))) {
            bytes.release();
        }
    }

    /** Returns false if the node has stopped. */
    boolean later(Runnable task) {
        try {
            context.executor().execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    void writeHeaders(Http2Stream stream, Http2Headers headers) {
        encoder().writeHeaders(context, stream.id(), headers, 0, false, context.newPromise());
    }

    ChannelFuture writeData(Http2Stream stream, ByteBuf bytes) {
        flushSoon();
        return encoder().writeData(context, stream.id(), bytes, 0, false, context.newPromise());
    }

    ChannelPromise newPromise() {
        return context.newPromise();
    }

    ChannelFuture end(Http2Stream stream, Http2Headers trailers) {
        return ended(stream, encoder().writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise()));
    }

    ChannelFuture end(Http2Stream stream, ByteBuf last) {
        return ended(stream, encoder().writeData(context, stream.id(), last, 0, true, context.newPromise()));
    }

    /** A client that still sends after the end of its response is told to stop (RFC 9113, section 8.1). */
    private ChannelFuture ended(Http2Stream stream, ChannelFuture written) {
        flushSoon();
        if (stream.state().remoteSideOpen()) {
            written.addListener(done -> later(() -> {
                if (stream.state().remoteSideOpen()) {
                    resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
                    flushSoon();
                }
            }));
        }
        return written;
    }

    /** Lets the client send as many bytes again as {@link GrpcCall#received} has held back. */
    void consumed(Http2Stream stream, int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) {
                flushSoon();
            }
        } catch (Http2Exception e) {
            onError(context, false, e);
        }
    }

    void ping() {
        encoder().writePing(context, false, 0, context.newPromise());
        flushSoon();
    }

    /** The answers of a log entry arrive as tasks, one after the other. They share one write to the socket. */
    private void flushSoon() {
        if (!willFlush) {
            willFlush = true;
            later(() -> {
                willFlush = false;
                flush(context);
            });
        }
    }

    private final class Streams extends Http2EventAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext ignored,
                int id,
                Http2Headers headers,
                int parent,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast)
                throws Http2Exception {
            Http2Stream stream = connection().stream(id);
            PlainStream.Reader call = stream.getProperty(calls);
            if (call == null && !stream.isHeadersSent()) {
                call = begin(stream, headers);
            }
            if (call != null && isLast) {
                call.received(Unpooled.EMPTY_BUFFER, true);
            }
        }

        private PlainStream.@Nullable Reader begin(Http2Stream stream, Http2Headers headers) throws Http2Exception {
            if (!GrpcHeaders.isGrpc(headers)) {
                HttpRequest request = GrpcHeaders.plainRequest(stream.id(), headers);
                boolean wantsBody = !request.method().equals(HttpMethod.HEAD);
                PlainStream.Reader reader =
                        others.begin(request, new PlainResponses(GrpcConnection.this, stream, wantsBody));
                stream.setProperty(calls, reader);
                return reader;
            }
            try {
                GrpcHeaders.requireUncompressed(headers);
                GrpcCall<?> call =
                        new GrpcCall<>(GrpcConnection.this, stream, client, methods.at(headers.path()), headers);
                stream.setProperty(calls, call);
                call.start();
                return call;
            } catch (RefusedCall refused) {
                end(stream, GrpcHeaders.trailers(refused.error(), false));
                return null;
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext ignored, int id, ByteBuf bytes, int padding, boolean isLast) {
            PlainStream.Reader call = connection().stream(id).getProperty(calls);
            return padding + (call == null ? bytes.readableBytes() : call.received(bytes, isLast));
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            PlainStream.Reader call = stream.removeProperty(calls);
            if (call != null) {
                call.closed();
            }
        }
    }
}
