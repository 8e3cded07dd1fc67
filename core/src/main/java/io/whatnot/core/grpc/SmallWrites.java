package io.whatnot.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins small writes until the next flush. The codec writes a reply as six buffers of a few bytes. Each would otherwise
 * come from the pool of direct memory, and be an item of its own for the socket.
 */
final class SmallWrites extends ChannelOutboundHandlerAdapter {
    /** Larger writes pass without a copy. */
    static final int BYTES_MAX = 2 << 10;

    private static final int JOINED_BYTES = 16 << 10;

    @SuppressWarnings("NullAway.Init") // set when Netty adds the handler
    private ChannelHandlerContext own;

    private @Nullable ByteBuf joined;
    private List<ChannelPromise> promises = new ArrayList<>();

    /** The codec flushes after each read. Without a write before it, that would only cost a pass through TLS. */
    private boolean hasWritten;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
        Buffers.install(context.channel(), false);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        hasWritten = true;
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > BYTES_MAX) {
            writeJoined(context);
            context.write(message, promise);
            return;
        }
        if (joined != null && joined.maxWritableBytes() < bytes.readableBytes()) {
            writeJoined(context);
        }
        if (joined == null) {
            ByteBufAllocator buffers = context.alloc();
            joined = buffers.ioBuffer(buffers.isDirectBufferPooled() ? JOINED_BYTES : 0, JOINED_BYTES);
        }
        joined.writeBytes(bytes);
        bytes.release();
        if (!promise.isVoid()) {
            promises.add(promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (hasWritten) {
            hasWritten = false;
            writeJoined(context);
            context.flush();
        }
    }

    /** Writes a whole frame after all earlier bytes, and flushes. If that fails, no later frame may follow it. */
    ChannelFuture pass(ByteBuf frame) {
        hasWritten = false;
        writeJoined(own);
        return own.writeAndFlush(frame, own.newPromise().addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
    }

    /** The channel is closed by now, so the write fails, and frees its buffer. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        writeJoined(context);
    }

    private void writeJoined(ChannelHandlerContext context) {
        ByteBuf bytes = joined;
        if (bytes == null) {
            return;
        }
        if (bytes.isDirect() && bytes.readableBytes() < JOINED_BYTES / 2) {
            bytes.capacity(bytes.writerIndex()); // a client that does not read must not hold more than is counted
        }
        List<ChannelPromise> waiting = promises;
        ChannelPromise all = context.newPromise().addListener(written -> {
            for (ChannelPromise promise : waiting) {
                if (written.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(written.cause());
                }
            }
        });
        promises = new ArrayList<>(); // the last step that needs memory, so a full heap loses no bytes
        joined = null;
        context.write(bytes, all);
    }
}
