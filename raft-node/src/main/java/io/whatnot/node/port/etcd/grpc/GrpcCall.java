package io.whatnot.node.port.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status.Code;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.whatnot.node.port.etcd.call.EtcdError;
import io.whatnot.node.port.etcd.call.EtcdMethod;
import io.whatnot.node.port.etcd.call.EtcdMethod.Shape;
import io.whatnot.node.port.etcd.connection.CallTransport;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.OpenCall;
import io.whatnot.node.port.etcd.connection.PlainStream;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import org.jspecify.annotations.Nullable;

/** Carries one call over its HTTP/2 stream. Runs on the connection's event loop, except for {@link #write}. */
final class GrpcCall<Q extends Message> implements CallTransport, PlainStream.Reader {
    private final GrpcConnection http2;
    private final Http2Stream stream;
    private final EtcdMethod<Q> method;
    private final GrpcMessages messages;
    private final OpenCall<Q> call;

    /** Bytes that came while a request waits. They keep their part of the stream's window, which bounds them. */
    private @Nullable ByteBuf waiting;

    private boolean mayRead;
    private boolean isReading;
    private boolean isRequestsEndDue;
    private boolean hadReply;
    private boolean hasEnded;
    private int repliesUnderWay;

    /** Admits the call. {@link #start} must follow. */
    GrpcCall(
            GrpcConnection http2, Http2Stream stream, Connection connection, EtcdMethod<Q> method, Http2Headers headers)
            throws RefusedCall {
        this.http2 = http2;
        this.stream = stream;
        this.method = method;
        this.messages = new GrpcMessages(http2);
        this.mayRead = method.shape() != Shape.BOTH_STREAM;
        this.call = connection.open(method, GrpcHeaders.token(headers), GrpcHeaders.needsLeader(headers), this);
    }

    // ---- from the stream

    void start() {
        call.start();
    }

    @Override
    public int received(ByteBuf bytes, boolean isLast) {
        int size = bytes.readableBytes();
        if (waiting == null) {
            read(bytes);
        }
        int left = hasEnded ? 0 : bytes.readableBytes();
        if (left > 0) {
            waiting = (waiting == null ? Unpooled.buffer(left) : waiting).writeBytes(bytes);
        }
        isRequestsEndDue |= isLast;
        endRequestsIfRead();
        return size - left;
    }

    @Override
    public void closed() {
        if (!hasEnded) {
            stopReading();
            call.gone();
        }
    }

    private void read(ByteBuf bytes) {
        isReading = true;
        try {
            while (mayRead && !hasEnded && bytes.isReadable()) {
                ByteString message = messages.next(bytes);
                if (message != null) {
                    mayRead = method.shape() != Shape.BOTH_STREAM;
                    call.requested(ProtobufRequests.parse(method.request(), message), message.size());
                }
            }
        } catch (RefusedCall refused) {
            mayRead = false;
            call.abort(refused.error());
        } finally {
            isReading = false;
        }
    }

    private void endRequestsIfRead() {
        if (!isRequestsEndDue || waiting != null || hasEnded) {
            return;
        }
        isRequestsEndDue = false;
        if (messages.isInMessage()) {
            call.abort(new EtcdError(Code.INTERNAL, "the stream has ended in the middle of a request"));
        } else {
            call.requestsEnded();
        }
    }

    private void stopReading() {
        hasEnded = true;
        waiting = null;
        messages.clear();
    }

    // ---- from the call

    @Override
    public void readRequest() {
        mayRead = true;
        ByteBuf bytes = waiting;
        if (isReading || bytes == null) {
            return;
        }
        int before = bytes.readableBytes();
        read(bytes);
        if (!hasEnded) {
            waiting = bytes.isReadable() ? bytes.discardSomeReadBytes() : null;
            http2.consumed(stream, before - bytes.readableBytes());
            endRequestsIfRead();
        }
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public void write(ByteString encodedReply) {
        http2.onEventLoop(GrpcMessages.withPrefix(encodedReply, http2.buffers()), this::write);
    }

    private void write(ByteBuf reply) {
        if (hasEnded) {
            reply.release();
            return;
        }
        if (!hadReply) {
            hadReply = true;
            http2.writeHeaders(stream, GrpcHeaders.RESPONSE);
        }
        ChannelFuture written = http2.writeData(stream, reply);
        if (method.shape() != Shape.UNARY) {
            repliesUnderWay++;
            written.addListener(done -> {
                if (--repliesUnderWay == 0 && !hasEnded) {
                    http2.later(call::drained); // not inside the codec's write
                }
            });
        }
    }

    /** A single reply counts as unread until the call has ended. */
    @Override
    public boolean isDrained() {
        return method.shape() != Shape.UNARY && repliesUnderWay == 0;
    }

    @Override
    public void end(@Nullable EtcdError error) {
        if (!hasEnded) {
            stopReading();
            http2.end(stream, GrpcHeaders.trailers(error, hadReply)).addListener(done -> call.gone());
        }
    }
}
