package io.whatnot.node.port.etcd.json;

import io.netty.buffer.ByteBuf;
import io.whatnot.core.grpc.Code;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ends of the JSON objects in a body that arrives in arbitrary pieces. It looks only at braces and quotes;
 * {@link JsonReader} checks the rest.
 */
final class JsonObjects {
    /** Has room for the largest message in base64. */
    static final int BYTES_MAX = Connection.MESSAGE_BYTES_MAX * 3 / 2;

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private ByteArrayOutputStream begun = new ByteArrayOutputStream();
    private long seenBytes;
    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    /** Reads up to the end of the next object, and returns the object. Returns null if the piece ends before. */
    byte @Nullable [] next(ByteBuf piece) throws RefusedCall {
        if (depth == 0 && !skipToObject(piece)) {
            return null;
        }
        int last = piece.forEachByte(this::continuesAfter);
        byte[] part = new byte[last < 0 ? piece.readableBytes() : last + 1 - piece.readerIndex()];
        if (begun.size() + part.length > BYTES_MAX) {
            throw new RefusedCall(
                    Code.RESOURCE_EXHAUSTED, "a request in JSON may have at most " + BYTES_MAX + " bytes");
        }
        piece.readBytes(part);
        seenBytes += part.length;
        if (last >= 0 && begun.size() == 0) {
            return part;
        }
        begun.writeBytes(part);
        if (last < 0) {
            return null;
        }
        byte[] whole = begun.toByteArray();
        begun = new ByteArrayOutputStream();
        return whole;
    }

    /** The size of the object that has begun and not ended. */
    int begunBytes() {
        return begun.size();
    }

    void requireComplete() throws RefusedCall {
        if (depth > 0) {
            throw new RefusedCall(Code.INVALID_ARGUMENT, "the body ends in the middle of a JSON object");
        }
    }

    private boolean skipToObject(ByteBuf piece) throws RefusedCall {
        for (; piece.isReadable(); piece.skipBytes(1), seenBytes++) {
            byte next = piece.getByte(piece.readerIndex());
            if (next == '{') {
                return true;
            }
            boolean isMark = seenBytes < BYTE_ORDER_MARK.length && next == BYTE_ORDER_MARK[(int) seenBytes];
            if (!isMark && next != ' ' && next != '\n' && next != '\r' && next != '\t') {
                throw new RefusedCall(
                        Code.INVALID_ARGUMENT,
                        "a request must be a JSON object, but byte " + seenBytes + " of the body is not \"{\"");
            }
        }
        return false;
    }

    private boolean continuesAfter(byte next) {
        if (isEscaped) {
            isEscaped = false;
        } else if (isInString) {
            isEscaped = next == '\\';
            isInString = next != '"';
        } else if (next == '"') {
            isInString = true;
        } else if (next == '{') {
            depth++;
        } else if (next == '}') {
            depth--;
        }
        return depth > 0;
    }
}
