package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One end of an HTTP/2 connection, with a {@link StreamReader} for each stream. Netty does the framing and the flow control. */
public abstract sealed class GrpcConnection extends Http2ConnectionHandler permits ClientHandler, ServerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);

    /** Bytes leave this window as they arrive, so a stream that waits does not hold up the others. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** Messages wait in their streams while the socket is full. Only headers and answers to control frames pile up behind it. */
    private static final long UNREAD_BYTES_MAX = 2 << 20;

    private static final long UNREAD_BYTES_PER_CALL = 512;

    final ConnectionLimits limits;
    final Http2Connection.PropertyKey readers = connection().newKey();

    @SuppressWarnings("NullAway.Init") // set when Netty adds the handler
    ChannelHandlerContext context;

    private final SmallWrites smallWrites = new SmallWrites();
    private boolean willFlush;

    GrpcConnection(Http2Setup.Codec codec) {
        super(codec.decoder(), codec.encoder(), codec.settings());
        this.limits = codec.limits();
        setDiscardAfterReads(1); // otherwise a busy connection keeps the bytes of 16 reads in one growing buffer
    }

    /** Call it in the constructor, because Netty's builder demands a listener. */
    final void listen(Streams streams) {
        decoder().frameListener(streams);
        connection().addListener(streams);
    }

    /** Adds the handlers to a connected socket. */
    final void addTo(Channel socket) {
        socket.pipeline().addLast(smallWrites, new KeepAlive(this), this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        super.handlerAdded(added);
        decoder().flowController().incrementWindowSize(connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        flushSoon();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ignored) throws Exception {
        super.channelReadComplete(context);
        long unreadMax = UNREAD_BYTES_MAX + UNREAD_BYTES_PER_CALL * limits.callsMax();
        if (socket().isActive() && socket().bytesBeforeWritable() > unreadMax) {
            abort(new IOException("the peer sends, but does not read"));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        failed(cause);
        context.close();
    }

    /** Netty reports a breach of the protocol to the peer. Anything else is a bug of ours, or a broken socket. */
    @Override
    public void onError(ChannelHandlerContext ignored, boolean isOutbound, Throwable cause) {
        if (cause instanceof RuntimeException && !(cause.getCause() instanceof IOException) && !isOutbound) {
            LOG.error("a connection has failed because of a bug. Please report it", cause);
        }
        super.onError(context, isOutbound, cause);
    }

    /** The connection is about to be closed for this reason. */
    void failed(Throwable cause) {
        LOG.debug("the connection with {} has failed: {}", socket().remoteAddress(), cause.toString());
    }

    /** Takes no new calls, and closes the connection when the open ones have ended. */
    abstract void retire();

    /** Closes at once. TLS and HTTP/2 would first wait until the peer has read everything. */
    public void abort(Throwable cause) {
        failed(cause);
        closeAtOnce(socket());
    }

    static void closeAtOnce(Channel socket) {
        ChannelHandlerContext first = socket.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    // ---- for streams

    public Channel socket() {
        return context.channel();
    }

    public ByteBufAllocator buffers() {
        return context.alloc();
    }

    /** For any thread. Returns false if the loop has stopped. */
    public static boolean later(Executor loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    public void writeHeaders(Http2Stream stream, Http2Headers headers) {
        encoder().writeHeaders(context, stream.id(), headers, 0, false, context.newPromise());
    }

    /** The bytes share a write to the socket with the loop's next tasks. */
    public ChannelFuture writeData(Http2Stream stream, ByteBuf bytes) {
        flushSoon();
        return encoder().writeData(context, stream.id(), bytes, 0, false, context.newPromise());
    }

    /**
     * Writes to the socket at once. If nothing is queued and the windows have room, it makes the frame itself: the codec's queues
     * are half of a small message's way, and that way is slow until Java has compiled it.
     *
     * @param bytes with room for a frame's header before them
     */
    final ChannelFuture writeNow(Http2Stream stream, ByteBuf bytes) {
        int size = bytes.readableBytes();
        if (!tryTakeWindows(stream, size)) {
            ChannelFuture written = encoder().writeData(context, stream.id(), bytes, 0, false, context.newPromise());
            flush(context);
            return written;
        }
        bytes.setIndex(0, 0)
                .writeMedium(size)
                .writeByte(Http2FrameTypes.DATA)
                .writeByte(0)
                .writeInt(stream.id());
        return smallWrites.pass(bytes.writerIndex(bytes.writerIndex() + size));
    }

    private boolean tryTakeWindows(Http2Stream stream, int size) {
        Http2RemoteFlowController windows = encoder().flowController();
        Http2Stream all = connection().connectionStream();
        int room = Math.min(windows.windowSize(stream), windows.windowSize(all));
        if (size > Math.min(room, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE)
                || windows.hasFlowControlled(stream)
                || stream.isResetSent()
                || !socket().isWritable()) {
            return false;
        }
        try {
            windows.incrementWindowSize(stream, -size);
            windows.incrementWindowSize(all, -size);
            return true;
        } catch (Http2Exception e) {
            throw new AssertionError("only a window that grows can overflow", e);
        }
    }

    /** Ends this side of a stream. */
    public ChannelFuture end(Http2Stream stream, ByteBuf last) {
        flushSoon();
        return encoder().writeData(context, stream.id(), last, 0, true, context.newPromise());
    }

    /** Lets the peer send as many bytes again as {@link StreamReader#received} has held back. */
    public void consumed(Http2Stream stream, int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) {
                flushSoon();
            }
        } catch (Http2Exception e) {
            onError(context, false, e);
        }
    }

    final void reset(Http2Stream stream, Http2Error error) {
        resetStream(context, stream.id(), error.code(), context.newPromise());
        flushSoon();
    }

    final void ping() {
        encoder().writePing(context, false, 0, context.newPromise());
        flushSoon();
    }

    /** The replies to many calls often come as tasks, one after the other. They share one write to the socket. */
    final void flushSoon() {
        if (!willFlush) {
            willFlush = later(context.executor(), () -> {
                willFlush = false;
                flush(context);
            });
        }
    }

    /** Passes the frames of each stream to its reader. */
    abstract class Streams extends Http2EventAdapter {
        abstract void headers(Http2Stream stream, Http2Headers headers, boolean isLast) throws Http2Exception;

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
            headers(connection().stream(id), headers, isLast);
        }

        @Override
        public int onDataRead(ChannelHandlerContext ignored, int id, ByteBuf bytes, int padding, boolean isLast) {
            StreamReader reader = connection().stream(id).getProperty(readers);
            return padding + (reader == null ? bytes.readableBytes() : reader.received(bytes, isLast));
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            StreamReader reader = stream.removeProperty(readers);
            if (reader != null) {
                reader.closed();
            }
        }
    }
}
