package io.whatnot.core.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Finds the messages in the bytes of one call. Each has a prefix: one byte that says if it is compressed, and its length. */
public final class Messages {
    static final int PREFIX_BYTES = 5;
    private static final byte[] NOTHING = {};

    /** A message up to this size costs no more than its call. */
    private static final int SMALL_BYTES = 1 << 10;

    /** Accounts for the messages that are still arriving, unless they are small or arrive in one piece. */
    public interface Memory {
        void reserve(int bytes) throws StatusException;

        void release(int bytes);
    }

    private int bytesMax;
    private final @Nullable Memory memory;
    private final boolean isGzip;

    private long prefix;
    private int prefixBytes;

    /** -1 until the prefix is complete and accepted. */
    private int length = -1;

    /** It grows as the bytes arrive, so that a peer can't take memory by naming a length. */
    private byte[] message = NOTHING;

    private int messageBytes;
    private int reservedBytes;

    Messages(int bytesMax, boolean isGzip, @Nullable Memory memory) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.isGzip = isGzip;
    }

    void limit(int lowerBytesMax) {
        bytesMax = lowerBytesMax;
    }

    /** It leaves room for the header of a frame before its first byte. */
    static ByteBuf withPrefix(MessageLite message) {
        int size = message.getSerializedSize();
        int start = Http2CodecUtil.FRAME_HEADER_LENGTH;
        byte[] bytes = new byte[start + PREFIX_BYTES + size];
        try {
            message.writeTo(CodedOutputStream.newInstance(bytes, start + PREFIX_BYTES, size));
        } catch (IOException e) {
            throw new AssertionError("a message knows its size", e);
        }
        return Unpooled.wrappedBuffer(bytes).setInt(start + 1, size).readerIndex(start);
    }

    static ByteBuf withPrefix(ByteString message, ByteBufAllocator buffers) {
        int size = message.size();
        int capacity = PREFIX_BYTES + size;
        ByteBuf bytes =
                capacity <= SmallWrites.BYTES_MAX ? buffers.heapBuffer(capacity) : buffers.directBuffer(capacity);
        bytes.writeByte(0).writeInt(size);
        message.copyTo(bytes.internalNioBuffer(PREFIX_BYTES, size));
        return bytes.writerIndex(capacity);
    }

    /** Fails as gRPC specifies for a message that can't be parsed. */
    public static <T> T parse(Parser<T> parser, ByteString message) throws StatusException {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new StatusException(Code.INTERNAL, "a message is not valid protobuf: " + e.getMessage());
        }
    }

    /** Reads up to the end of the next message, and returns it. Returns null if the bytes end first. */
    @Nullable
    ByteString next(ByteBuf bytes) throws StatusException {
        for (; prefixBytes < PREFIX_BYTES; prefixBytes++) {
            if (!bytes.isReadable()) {
                return null;
            }
            prefix = prefix << Byte.SIZE | bytes.readUnsignedByte();
        }
        if (length < 0) {
            begin(bytes.readableBytes());
        }
        int count = Math.min(bytes.readableBytes(), length - messageBytes);
        if (messageBytes + count > message.length) {
            message = Arrays.copyOf(message, (int) Math.min(length, 4L * (messageBytes + count)));
        }
        bytes.readBytes(message, messageBytes, count);
        messageBytes += count;
        if (messageBytes < length) {
            return null;
        }
        byte[] whole = prefix >>> Integer.SIZE == 0 ? message : inflated();
        clear();
        return UnsafeByteOperations.unsafeWrap(whole);
    }

    boolean isInMessage() {
        return prefixBytes > 0;
    }

    /** Forgets the message that has begun. */
    void clear() {
        if (reservedBytes > 0 && memory != null) {
            memory.release(reservedBytes);
        }
        reservedBytes = 0;
        length = -1;
        message = NOTHING;
        messageBytes = 0;
        prefix = 0;
        prefixBytes = 0;
    }

    private void begin(int arrivedBytes) throws StatusException {
        if (prefix >>> Integer.SIZE > (isGzip ? 1 : 0)) {
            throw new StatusException(Code.INTERNAL, "a message is compressed, but its call names no encoding");
        }
        int size = checked(prefix & 0xffff_ffffL);
        if (memory != null && size > Math.max(SMALL_BYTES, arrivedBytes)) {
            memory.reserve(size);
            reservedBytes = size;
        }
        length = size;
    }

    private int checked(long size) throws StatusException {
        if (size > bytesMax) {
            throw new StatusException( // as Go words it, whose clients look for this text
                    Code.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + size + " vs. " + bytesMax + ")");
        }
        return (int) size;
    }

    private byte[] inflated() throws StatusException {
        try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(message))) {
            byte[] whole = gzip.readNBytes(bytesMax + 1);
            checked(whole.length);
            return whole;
        } catch (IOException e) {
            throw new StatusException(Code.INTERNAL, "a message is not valid gzip: " + e.getMessage());
        }
    }
}
