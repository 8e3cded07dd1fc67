package io.whatnot.core.grpc;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;

/** The buffers of a socket. Those on the heap are plain arrays, which cost less than a buffer from Netty's pool. */
final class Buffers extends AbstractByteBufAllocator {
    private final ByteBufAllocator pool;
    private final boolean isIoOnHeap;

    private Buffers(ByteBufAllocator pool, boolean isIoOnHeap) {
        super(false);
        this.pool = pool;
        this.isIoOnHeap = isIoOnHeap;
    }

    /**
     * The first call for a socket counts.
     *
     * @param isIoOnHeap for the JDK's TLS, which works on arrays anyway. The pool would keep megabytes for each event loop
     */
    static void install(Channel socket, boolean isIoOnHeap) {
        if (!(socket.alloc() instanceof Buffers)) {
            socket.config().setAllocator(new Buffers(socket.alloc(), isIoOnHeap));
        }
    }

    @Override
    public ByteBuf ioBuffer(int capacity) {
        return ioBuffer(capacity, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf ioBuffer(int capacity, int capacityMax) {
        return isIoOnHeap ? heapBuffer(capacity, capacityMax) : directBuffer(capacity, capacityMax);
    }

    @Override
    protected ByteBuf newHeapBuffer(int capacity, int capacityMax) {
        return new UnpooledHeapByteBuf(this, capacity, capacityMax);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int capacityMax) {
        return pool.directBuffer(capacity, capacityMax);
    }

    /** If so, Netty copies what is written to a direct buffer. Otherwise the JDK does, with one that the thread keeps. */
    @Override
    public boolean isDirectBufferPooled() {
        return !isIoOnHeap && pool.isDirectBufferPooled();
    }
}
