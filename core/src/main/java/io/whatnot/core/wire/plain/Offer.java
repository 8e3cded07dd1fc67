package io.whatnot.core.wire.plain;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** What a client says of plain frames, in the SETTINGS frame with which it begins a connection. */
public enum Offer {
    /** It does not know them, or does not speak HTTP/2. */
    NONE(0),
    PLAIN(1),
    /** It knows them, and is a node that sends the log's entries on this connection. */
    ENTRIES(3);

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    static final int PREFACE_BYTES = PREFACE.length;

    private static final int SETTINGS = 4;
    private static final int SETTINGS_BYTES_MAX = 16 << 10;
    private static final int SETTING = 0xf1a7;
    private static final int SETTING_BYTES = 6;

    private final int bits;

    Offer(int bits) {
        this.bits = bits;
    }

    /** Finds the offer in the first bytes of a client, and consumes none. Returns null if more bytes are needed. */
    public static @Nullable Offer in(ByteBuf first) {
        if (!beginsLikePreface(first)) {
            return NONE;
        }
        int header = first.readerIndex() + PREFACE_BYTES;
        int start = header + PlainConnection.HEADER_BYTES;
        if (first.writerIndex() < start) {
            return null;
        }
        int length = first.getUnsignedMedium(header);
        if (first.getByte(header + PlainConnection.TYPE_AT) != SETTINGS || length > SETTINGS_BYTES_MAX) {
            return NONE;
        }
        if (first.writerIndex() < start + length) {
            return null;
        }
        for (int at = start; at + SETTING_BYTES <= start + length; at += SETTING_BYTES) {
            if (first.getUnsignedShort(at) == SETTING) {
                int value = first.getInt(at + Short.BYTES);
                return ENTRIES.isIn(value) ? ENTRIES : PLAIN.isIn(value) ? PLAIN : NONE;
            }
        }
        return NONE;
    }

    private boolean isIn(int value) {
        return (value & bits) == bits;
    }

    private static boolean beginsLikePreface(ByteBuf bytes) {
        int length = Math.min(bytes.readableBytes(), PREFACE_BYTES);
        return ByteBufUtil.equals(bytes, bytes.readerIndex(), Unpooled.wrappedBuffer(PREFACE), 0, length);
    }

    static boolean isPreface(ByteBuf bytes) {
        return bytes.readableBytes() == PREFACE_BYTES && beginsLikePreface(bytes);
    }

    /** Whether the bytes are one whole SETTINGS frame. */
    static boolean isSettings(ByteBuf bytes) {
        int length = bytes.readableBytes() - PlainConnection.HEADER_BYTES;
        return length >= 0
                && bytes.getUnsignedMedium(bytes.readerIndex()) == length
                && bytes.getByte(bytes.readerIndex() + PlainConnection.TYPE_AT) == SETTINGS;
    }

    /** Returns a SETTINGS frame with this offer added, and releases the given one. */
    ByteBuf addedTo(ByteBuf settings) {
        ByteBuf longer = Unpooled.buffer(settings.readableBytes() + SETTING_BYTES)
                .writeBytes(settings)
                .writeShort(SETTING)
                .writeInt(bits);
        settings.release();
        return longer.setMedium(0, longer.readableBytes() - PlainConnection.HEADER_BYTES);
    }
}
