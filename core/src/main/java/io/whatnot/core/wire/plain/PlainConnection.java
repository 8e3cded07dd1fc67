package io.whatnot.core.wire.plain;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sits between TLS and gRPC. It takes the plain frames out of a connection's bytes, and passes all others on unchanged.
 *
 * <p>It keeps a frame in memory only for an open stream, within that stream's limit, and only as far as the bytes have
 * arrived. So a length costs nothing, and a caller whom gRPC has not admitted can make it keep nothing.
 */
public final class PlainConnection extends ByteToMessageDecoder {
    /** The header of HTTP/2: three bytes of length, a type, flags, and four bytes that here have the stream's number. */
    static final int HEADER_BYTES = 9;

    static final int TYPE_AT = 3;
    private static final int NUMBER_AT = 5;
    static final int LENGTH_MAX = (1 << 24) - 1;

    /** A frame with one message. */
    static final byte MESSAGE = (byte) 0xf1;

    /** A frame in which the server counts the client's messages that have come by gRPC. */
    static final byte RECEIPT = (byte) 0xf2;

    private static final long SIGN_OF_LIFE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final byte PING = 6;
    private static final byte ACK = 1;

    /** gRPC's servers put this into their pings, and accept it in any answer. */
    private static final long PING_CONTENT = 0xdead;

    /** One end of a stream. Its methods are called on the connection's event loop. */
    interface Receiver {
        /** Whether it wants a frame with this header. If not, the frame is skipped. */
        boolean accepts(PlainConnection on, byte type, int length);

        /** The content is valid only during this call. */
        void receive(byte type, ByteBuf content);
    }

    private final Map<Integer, Receiver> streams;
    private final boolean isServer;
    private final LongSupplier nanoTime;
    /** The streams that wait for room in the socket, in turn. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private @Nullable ChannelHandlerContext context;
    /** The bytes that are left of a frame for gRPC. */
    private int toPass;
    /** The bytes that are left of a frame that nobody wants. */
    private int toSkip;

    private long signedNanos;
    /** Whether gRPC has got bytes of the current read. */
    private boolean hasPassed;

    PlainConnection(Map<Integer, Receiver> streams, boolean isServer, LongSupplier nanoTime) {
        this.streams = streams;
        this.isServer = isServer;
        this.nanoTime = nanoTime;
        this.signedNanos = nanoTime.getAsLong();
        this.toPass = isServer ? Offer.PREFACE_BYTES : 0;
    }

    /** Returns the handler for a connection whose client has made an {@link Offer}. It must see the first byte. */
    public static PlainConnection ofServer() {
        return new PlainConnection(new ConcurrentHashMap<>(), true, System::nanoTime);
    }

    static PlainConnection ofClient(Map<Integer, Receiver> streams) {
        return new PlainConnection(streams, false, System::nanoTime);
    }

    Map<Integer, Receiver> streams() {
        return streams;
    }

    ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    protected void decode(ChannelHandlerContext ours, ByteBuf bytes, List<Object> nothing) {
        if (toPass == 0 && toSkip == 0 && bytes.readableBytes() > TYPE_AT) {
            beginFrame(ours, bytes);
        }
        int skipped = Math.min(toSkip, bytes.readableBytes());
        toSkip -= skipped;
        bytes.skipBytes(skipped);
        int passed = Math.min(toPass, bytes.readableBytes());
        if (passed > 0) {
            toPass -= passed;
            pass(ours, bytes.readRetainedSlice(passed));
        }
    }

    private void pass(ChannelHandlerContext ours, ByteBuf bytes) {
        hasPassed = true;
        ours.fireChannelRead(bytes);
    }

    /** gRPC answers this event with a flush through TLS, even if it has got nothing. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ours) throws Exception {
        if (hasPassed || !ours.channel().config().isAutoRead()) {
            hasPassed = false;
            super.channelReadComplete(ours);
        } else {
            discardSomeReadBytes();
        }
    }

    /**
     * Tells gRPC that plain bytes arrive. It would take the connection for idle, and close it if the answer to its ping is
     * behind a large frame on a slow link. A server is shown such an answer, and a client a ping.
     */
    private void giveSignOfLife(ChannelHandlerContext ours) {
        long now = nanoTime.getAsLong();
        if (now - signedNanos >= SIGN_OF_LIFE_NANOS) {
            signedNanos = now;
            ByteBuf ping = frame(PING, 0, Long.BYTES).writeLong(PING_CONTENT);
            pass(ours, ping.setByte(TYPE_AT + 1, isServer ? ACK : 0));
        }
    }

    private void beginFrame(ChannelHandlerContext ours, ByteBuf bytes) {
        int start = bytes.readerIndex();
        int length = bytes.getUnsignedMedium(start);
        byte type = bytes.getByte(start + TYPE_AT);
        if (type != MESSAGE && type != RECEIPT) {
            toPass = HEADER_BYTES + length; // at once, so that gRPC can refuse bytes that are no frame
        } else if (bytes.readableBytes() >= HEADER_BYTES) {
            giveSignOfLife(ours);
            Receiver stream = streams.get(bytes.getInt(start + NUMBER_AT));
            if (stream == null || !stream.accepts(this, type, length)) {
                toSkip = HEADER_BYTES + length;
            } else if (bytes.readableBytes() >= HEADER_BYTES + length) {
                stream.receive(type, bytes.skipBytes(HEADER_BYTES).readSlice(length));
            }
        }
    }

    /** Returns a buffer with the header of a frame, and with room for its content. */
    ByteBuf frame(byte type, int number, int length) {
        return context()
                .alloc()
                .ioBuffer(HEADER_BYTES + length)
                .writeMedium(length)
                .writeByte(type)
                .writeByte(0)
                .writeInt(number);
    }

    /**
     * Whether a stream may write now. Otherwise it keeps its frames, and drops them if it ends. A peer that reads nothing
     * could else fill the heap with the frames of one cancelled stream after the other.
     */
    boolean hasRoom() {
        return context().channel().isWritable();
    }

    void flushSoon() {
        context().executor().execute(context().channel()::flush);
    }

    /** Runs a task when there is room again, after those that have waited longer. */
    void awaitRoom(Runnable task) {
        waiting.add(task);
    }

    void stopWaiting(Runnable task) {
        waiting.remove(task);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ours) {
        ours.fireChannelWritabilityChanged();
        if (hasRoom() && !waiting.isEmpty()) {
            ours.executor().execute(this::resume); // this event comes from the middle of a flush
        }
    }

    private void resume() {
        while (hasRoom() && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
