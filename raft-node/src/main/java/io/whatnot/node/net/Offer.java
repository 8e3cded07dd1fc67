package io.whatnot.node.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A setting of HTTP/2 by which a node says that it sends the log's entries on this connection. Other servers ignore it. */
final class Offer {
    private static final char SETTING = 0xf1a7;
    private static final int ENTRIES = 3;

    static final Map<Character, Long> OF_ENTRIES = Map.of(SETTING, (long) ENTRIES);

    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();
    private static final int PREFACE_BYTES = PREFACE.readableBytes();
    private static final int SETTINGS_BYTES_MAX = 16 << 10;

    private Offer() {}

    /** Looks into the first bytes of a client, and consumes none. Returns null if more bytes are needed. */
    static @Nullable Boolean hasEntries(ByteBuf first) {
        if (!ByteBufUtil.equals(
                PREFACE, 0, first, first.readerIndex(), Math.min(PREFACE_BYTES, first.readableBytes()))) {
            return false; // the server refuses it at once
        }
        int header = first.readerIndex() + PREFACE_BYTES;
        int start = header + Http2CodecUtil.FRAME_HEADER_LENGTH;
        if (first.writerIndex() < start) {
            return null;
        }
        int length = first.getUnsignedMedium(header);
        if (first.getByte(header + 3) != Http2FrameTypes.SETTINGS || length > SETTINGS_BYTES_MAX) {
            return false;
        } else if (first.writerIndex() < start + length) {
            return null;
        }
        for (int at = start;
                at + Http2CodecUtil.SETTING_ENTRY_LENGTH <= start + length;
                at += Http2CodecUtil.SETTING_ENTRY_LENGTH) {
            if (first.getChar(at) == SETTING) {
                return first.getInt(at + Character.BYTES) == ENTRIES;
            }
        }
        return false;
    }
}
