package io.whatnot.node.port.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.PromiseNotifier;
import io.whatnot.core.grpc.GrpcConnection;
import io.whatnot.core.grpc.ServerConnection;
import io.whatnot.node.port.etcd.connection.PlainStream;
import java.nio.channels.ClosedChannelException;

/** Writes the parts of an HTTP response as the frames of one stream. */
final class PlainResponses implements PlainStream {
    private final ServerConnection http2;
    private final Http2Stream stream;
    private final boolean wantsBody;

    PlainResponses(ServerConnection http2, Http2Stream stream, boolean wantsBody) {
        this.http2 = http2;
        this.stream = stream;
        this.wantsBody = wantsBody;
    }

    @Override
    public ByteBufAllocator buffers() {
        return http2.buffers();
    }

    @Override
    public ChannelFuture write(HttpObject part) {
        ChannelPromise written = http2.socket().newPromise();
        ByteBuf body = part instanceof HttpContent content ? content.content() : Unpooled.EMPTY_BUFFER;
        EventLoop loop = http2.socket().eventLoop();
        if (loop.inEventLoop()) {
            write(part, body, written);
        } else if (!GrpcConnection.later(loop, () -> write(part, body, written))) {
            body.release();
        }
        return written;
    }

    private void write(HttpObject part, ByteBuf body, ChannelPromise written) {
        if (!stream.state().localSideOpen()) {
            body.release();
            written.setFailure(new ClosedChannelException());
            return;
        }
        if (part instanceof HttpResponse head) {
            http2.writeHeaders(stream, HttpConversionUtil.toHttp2Headers(head, false));
        }
        ByteBuf data = wantsBody ? body : body.clear();
        ChannelFuture sent = part instanceof LastHttpContent ? http2.end(stream, data) : http2.writeData(stream, data);
        PromiseNotifier.cascade(sent, written);
    }

    @Override
    public void consumed(int bytes) {
        http2.consumed(stream, bytes);
    }
}
