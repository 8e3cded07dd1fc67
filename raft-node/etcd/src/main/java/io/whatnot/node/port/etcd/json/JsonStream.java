package io.whatnot.node.port.etcd.json;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.whatnot.core.grpc.StreamReader;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.PlainStream;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import org.jspecify.annotations.Nullable;

/** Serves one request over a stream of HTTP/2. Runs on the connection's event loop, except for {@link #write}. */
public final class JsonStream implements Exchange, StreamReader {
    private final Connection connection;
    private final PlainStream stream;

    /** Null for a page or a refusal, and after the end. */
    private @Nullable JsonCall<?> call;
    /** Bytes that came while a request waits. They keep their part of the stream's window, which bounds them. */
    private @Nullable ByteBuf waiting;

    private long pageBytes;
    private boolean isReading;
    private boolean isBodyEndDue;

    private JsonStream(Connection connection, PlainStream stream) {
        this.connection = connection;
        this.stream = stream;
    }

    /** Serves the streams of one connection. */
    public static PlainStream.Server server(Connection connection, JsonRoutes routes) {
        return (request, stream) -> new JsonStream(connection, stream).begin(request, routes);
    }

    private JsonStream begin(HttpRequest request, JsonRoutes routes) {
        FullHttpResponse page = routes.page(request);
        if (page != null) {
            respond(page);
            return this;
        }
        try {
            JsonCall<?> begun = new JsonCall<>(this, connection, routes.method(request), request);
            call = begun;
            begun.start();
        } catch (RefusedCall refused) {
            respond(routes.refusal(request, refused.error()));
        }
        return this;
    }

    /** A client can leave the bodies of many streams unread. Beyond its share of the memory, it gets only the status. */
    private void respond(FullHttpResponse response) {
        try {
            int bytes = Connection.SMALL_BYTES + response.content().readableBytes();
            connection.reserve(bytes);
            pageBytes = bytes;
        } catch (RefusedCall full) {
            response.content().clear();
            HttpUtil.setContentLength(response, 0);
        }
        stream.write(response);
    }

    // ---- from the stream

    @Override
    public int received(ByteBuf bytes, boolean isLast) {
        int size = bytes.readableBytes();
        if (waiting == null) {
            read(bytes);
        }
        int left = bytes.readableBytes();
        if (left > 0) {
            waiting = (waiting == null ? Unpooled.buffer(left) : waiting).writeBytes(bytes);
        }
        isBodyEndDue |= isLast;
        endBodyIfRead();
        return size - left;
    }

    @Override
    public void closed() {
        connection.release(pageBytes);
        pageBytes = 0;
        waiting = null;
        if (call != null) {
            call.gone();
            call = null;
        }
    }

    /** Leaves in the buffer what must wait. */
    private void read(ByteBuf bytes) {
        isReading = true;
        try {
            if (call == null || call.read(bytes)) {
                bytes.skipBytes(bytes.readableBytes());
            }
        } finally {
            isReading = false;
        }
    }

    private void endBodyIfRead() {
        if (isBodyEndDue && waiting == null && call != null) {
            isBodyEndDue = false;
            call.bodyEnded();
        }
    }

    // ---- from the call

    @Override
    public ByteBufAllocator buffers() {
        return stream.buffers();
    }

    @Override
    public ChannelFuture write(HttpObject part) {
        return stream.write(part);
    }

    @Override
    public void proceed() {
        ByteBuf bytes = waiting;
        if (isReading || bytes == null) {
            return;
        }
        int before = bytes.readableBytes();
        read(bytes);
        waiting = bytes.isReadable() ? bytes.discardSomeReadBytes() : null;
        stream.consumed(before - bytes.readableBytes());
        endBodyIfRead();
    }

    @Override
    public void responded(boolean isSent) {} // the stream closes by itself
}
