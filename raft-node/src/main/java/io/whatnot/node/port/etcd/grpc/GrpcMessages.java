package io.whatnot.node.port.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status.Code;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import org.jspecify.annotations.Nullable;

/** Finds the messages in the bytes of one call. Each has a prefix: one byte that says if it is compressed, and its length. */
final class GrpcMessages {
    private static final int PREFIX_BYTES = 5;

    /** The memory for messages that are still arriving. Without a limit, requests that lack their end could fill the heap. */
    interface Memory {
        void reserve(long bytes) throws RefusedCall;

        void release(long bytes);
    }

    private final Memory memory;
    private long prefix;
    private int prefixBytes;
    /** Null until the prefix is complete. */
    private byte @Nullable [] message;

    private int messageBytes;

    GrpcMessages(Memory memory) {
        this.memory = memory;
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

    /** Reads up to the end of the next message, and returns it. Returns null if the bytes end first. */
    @Nullable
    ByteString next(ByteBuf bytes) throws RefusedCall {
        for (; prefixBytes < PREFIX_BYTES; prefixBytes++) {
            if (!bytes.isReadable()) {
                return null;
            }
            prefix = prefix << Byte.SIZE | bytes.readUnsignedByte();
        }
        byte[] filling = message == null ? begin() : message;
        int count = Math.min(bytes.readableBytes(), filling.length - messageBytes);
        bytes.readBytes(filling, messageBytes, count);
        messageBytes += count;
        if (messageBytes < filling.length) {
            return null;
        }
        clear();
        return UnsafeByteOperations.unsafeWrap(filling);
    }

    boolean isInMessage() {
        return prefixBytes > 0;
    }

    /** Forgets the message that has begun. */
    void clear() {
        if (message != null && message.length > Connection.SMALL_BYTES) {
            memory.release(message.length);
        }
        message = null;
        messageBytes = 0;
        prefix = 0;
        prefixBytes = 0;
    }

    private byte[] begin() throws RefusedCall {
        if (prefix >>> Integer.SIZE != 0) {
            throw new RefusedCall(Code.UNIMPLEMENTED, "this node reads no compressed messages; turn compression off");
        }
        if (prefix > Connection.MESSAGE_BYTES_MAX) {
            throw new RefusedCall( // as etcd words it
                    Code.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + prefix + " vs. " + Connection.MESSAGE_BYTES_MAX + ")");
        }
        if (prefix > Connection.SMALL_BYTES) {
            memory.reserve(prefix);
        }
        message = new byte[(int) prefix];
        return message;
    }
}
