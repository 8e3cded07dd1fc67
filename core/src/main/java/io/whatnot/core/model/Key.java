package io.whatnot.core.model;

import io.whatnot.core.annotation.Internal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A key of a key namespace: any bytes, in unsigned byte order. Immutable. */
@Internal
public final class Key implements Comparable<Key> {
    /** No bytes. It is below all keys, and nothing is stored under it. */
    public static final Key EMPTY = new Key(new byte[0]);

    /** The lowest key that can be stored: one zero byte. */
    public static final Key FIRST = new Key(new byte[1]);

    private static final int SHOWN_BYTES_MAX = 200;

    private final byte[] bytes;

    private Key(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The key with these bytes, without a copy: the caller must never change the array again. */
    public static Key wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Key(bytes);
    }

    /** The key of a text in UTF-8. */
    public static Key of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The bytes, without a copy: the caller must not change them. */
    public byte[] array() {
        return bytes;
    }

    /** A read-only view of the bytes. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    public int size() {
        return bytes.length;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** The lowest key above this one. */
    public Key next() {
        return new Key(Arrays.copyOf(bytes, bytes.length + 1));
    }

    public boolean startsWith(Key prefix) {
        return bytes.length >= prefix.size() && Arrays.equals(bytes, 0, prefix.size(), prefix.bytes, 0, prefix.size());
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** For messages: printable ASCII as it is, other bytes as {@code \xff}, and only the start of a long key. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < Math.min(bytes.length, SHOWN_BYTES_MAX); i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '\\') {
                text.append((char) bytes[i]);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
            }
        }
        return bytes.length > SHOWN_BYTES_MAX ? text + "... (" + bytes.length + " bytes)" : text.toString();
    }
}
