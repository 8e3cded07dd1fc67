package io.whatnot.core.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * A node's whole answer to a connection beyond its limit: a GOAWAY frame of HTTP/2. No SETTINGS precede it, or a client would take the
 * connection for a success, and make the next one without telling its caller. Netty's error then quotes the first five bytes.
 */
public final class TooManyConnections {
    private static final byte[] WHY = "too many connections".getBytes(StandardCharsets.US_ASCII);
    private static final int GOAWAY = 7;
    private static final int ENHANCE_YOUR_CALM = 11;

    private TooManyConnections() {}

    /** The bytes to send. */
    public static byte[] frame() {
        int length = 2 * Integer.BYTES + WHY.length;
        return ByteBuffer.allocate(9 + length)
                .putInt(length << 8 | GOAWAY)
                .put((byte) 0) // flags
                .putInt(0) // the stream
                .putInt(0) // the last stream that was processed
                .putInt(ENHANCE_YOUR_CALM)
                .put(WHY)
                .array();
    }

    static boolean isQuotedIn(String error) {
        return error.contains("first 5 bytes: " + HexFormat.of().formatHex(frame(), 0, 5));
    }
}
