package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/** The server's end of a call. */
public final class ServerCall extends Call {
    private static final Status CANCELLED = new Status(Code.CANCELLED, "the client is gone");

    /** It learns of the end when the status has left the process, or the client has gone. */
    public interface Listener extends Call.Listener {
        /** The client sends no more messages. */
        void requestsEnded();

        /** A message was refused, and no more are read. The listener must {@link #end} the call. */
        void invalid(Status why);
    }

    private final ServerConnection http2;
    private final Http2Stream stream;

    /** Until the service has chosen its own, and if it refuses the call. */
    private Listener listener = new UnaryRequest(this, _ -> {});

    /** Bytes that came during a pause. They keep their part of the stream's window, which bounds them. */
    private @Nullable ByteBuf waiting;

    private boolean mayReceive = true;
    private boolean isPaused;
    private boolean isReading;
    private boolean isRequestsEndDue;
    private boolean hadReply;

    ServerCall(ServerConnection http2, Http2Stream stream, Messages messages) {
        super(http2.socket().eventLoop(), messages);
        this.http2 = http2;
        this.stream = stream;
        this.maySend = true;
    }

    void start(Listener chosen) {
        listener = chosen;
    }

    public ServerConnection connection() {
        return http2;
    }

    /** Soon closes the connection, with all its calls. For any thread. */
    public void disconnect() {
        inOrder(http2::dismiss);
    }

    /** Lowers the limit of the connection. Call it at the beginning. */
    public void limitMessages(int bytesMax) {
        messages.limit(bytesMax);
    }

    /** With 1, the call is ready when all its messages have left. With 0, it never is. Call it at the beginning. */
    public void readyBelow(int bytes) {
        readyBelowBytes = bytes;
    }

    // ---- requests

    /** Holds further messages back until {@link #resume}. */
    public void pause() {
        isPaused = true;
    }

    /** The next message may arrive before this returns. */
    public void resume() {
        isPaused = false;
        ByteBuf bytes = waiting;
        if (isReading || bytes == null) {
            return;
        }
        int before = bytes.readableBytes();
        readOnce(bytes);
        if (mayReceive) {
            waiting = bytes.isReadable() ? bytes.discardSomeReadBytes() : null;
            http2.consumed(stream, before - bytes.readableBytes());
            endRequestsIfRead();
        }
    }

    @Override
    public int received(ByteBuf bytes, boolean isLast) {
        int size = bytes.readableBytes();
        if (waiting == null) {
            readOnce(bytes);
        }
        int left = mayReceive ? bytes.readableBytes() : 0;
        if (left > 0) {
            waiting = (waiting == null ? Unpooled.buffer(left) : waiting).writeBytes(bytes);
        }
        isRequestsEndDue |= isLast;
        endRequestsIfRead();
        return size - left;
    }

    private void readOnce(ByteBuf bytes) {
        isReading = true;
        read(bytes);
        isReading = false;
    }

    private void endRequestsIfRead() {
        if (!isRequestsEndDue || waiting != null || !mayReceive) {
            return;
        }
        isRequestsEndDue = false;
        if (messages.isInMessage()) {
            fail(new Status(Code.INTERNAL, "the stream has ended in the middle of a request"));
        } else {
            guarded(listener::requestsEnded);
        }
    }

    @Override
    Listener listener() {
        return listener;
    }

    @Override
    boolean wantsMessage() {
        return mayReceive && !isPaused;
    }

    @Override
    void fail(Status why) {
        stopReading();
        if (maySend) {
            listener.invalid(why);
        }
    }

    private void stopReading() {
        mayReceive = false;
        waiting = null;
        messages.clear();
    }

    // ---- replies

    /** Copies the message on the calling thread. It shares a write to the socket with the loop's next tasks. For any thread. */
    public void send(ByteString encoded) {
        ByteBuf message = Messages.withPrefix(encoded, http2.buffers());
        count(message.readableBytes());
        if (!inOrder(() -> write(message, false))) {
            message.release();
        }
    }

    @Override
    void write(ByteBuf message, boolean isUrgent) {
        if (!maySend) {
            message.release();
            return;
        }
        if (!hadReply) {
            hadReply = true;
            http2.writeHeaders(stream, GrpcHeaders.RESPONSE);
        }
        write(http2, stream, message, isUrgent);
    }

    /** Sends the only reply, and ends the call. For any thread. */
    public void reply(MessageLite reply) {
        send(reply.toByteString());
        end(Status.OK);
    }

    /** Ends the call after the messages that were sent. Only the first status counts. For any thread. */
    public void end(Status status) {
        inOrder(() -> {
            if (maySend) {
                maySend = false;
                stopReading();
                http2.end(stream, GrpcHeaders.trailers(status, hadReply)).addListener(_ -> tellClosed(status));
            }
        });
    }

    @Override
    public void closed() {
        if (maySend) {
            maySend = false;
            stopReading();
            tellClosed(CANCELLED);
        }
    }

    private void tellClosed(Status status) {
        guarded(() -> listener.closed(status));
    }
}
