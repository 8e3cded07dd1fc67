package io.whatnot.node.port.etcd.grpc;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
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

    private @Nullable ByteBuf joined;
    private List<ChannelPromise> promises = new ArrayList<>();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel channel = context.channel();
        channel.config().setAllocator(new HeapUnlessDirect(channel.alloc()));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > BYTES_MAX) {
            writeJoined(context);
            context.write(message, promise);
            return;
        }
        if (joined != null && joined.writableBytes() < bytes.readableBytes()) {
            writeJoined(context);
        }
        if (joined == null) {
            joined = context.alloc().directBuffer(JOINED_BYTES);
        }
        joined.writeBytes(bytes);
        bytes.release();
        if (!promise.isVoid()) {
            promises.add(promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writeJoined(context);
        context.flush();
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
        List<ChannelPromise> waiting = promises;
        joined = null;
        promises = new ArrayList<>();
        if (bytes.readableBytes() < JOINED_BYTES / 2) {
            bytes.capacity(bytes.writerIndex()); // a client that does not read must not hold more than is counted
        }
        context.write(bytes).addListener(written -> {
            for (ChannelPromise promise : waiting) {
                if (written.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(written.cause());
                }
            }
        });
    }

    /** A short-lived array costs less than a buffer from the pool. */
    private static final class HeapUnlessDirect extends AbstractByteBufAllocator {
        private final ByteBufAllocator pool;

        HeapUnlessDirect(ByteBufAllocator pool) {
            super(false);
            this.pool = pool;
        }

        @Override
        protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
            return new UnpooledHeapByteBuf(this, capacity, capacityMax);
        }

        @Override
        protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
            return pool.directBuffer(capacity, capacityMax);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return pool.isDirectBufferPooled();
        }
    }
}
