package io.whatnot.core.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * The value of an element: bytes and a content type. Immutable.
 */
public final class Value {
    /** No bytes and no content type: the value of an element that was only registered. */
    public static final Value NONE = new Value(new byte[0], "");
    /** The longest content type, in characters. */
    public static final int CONTENT_TYPE_MAX = 255;
    /** The largest value, in bytes: 1.5 MiB. Only a key namespace stores more than 1 MiB. */
    public static final int BYTES_MAX = 3 << 19;

    private final byte[] bytes;
    private final String contentType;

    private Value(byte[] bytes, String contentType) {
        this.bytes = bytes;
        this.contentType = contentType;
    }

    /** A value of these bytes, which are copied.
     *
     * @throws IllegalArgumentException if there are more than 1.5 MiB, or the content type is malformed */
    public static Value of(byte[] bytes, String contentType) {
        return of(ByteBuffer.wrap(Objects.requireNonNull(bytes, "bytes must not be null")), contentType);
    }

    /** A value of the bytes that remain in a buffer, which are copied; the buffer stays as it is.
     *
     * @throws IllegalArgumentException if there are more than 1.5 MiB, or the content type is malformed */
    public static Value of(ByteBuffer bytes, String contentType) {
        Objects.requireNonNull(contentType, "contentType must not be null; it may be empty");
        int size = Objects.requireNonNull(bytes, "bytes must not be null").remaining();
        if (size == 0 && contentType.isEmpty()) {
            return NONE;
        }
        Rules.text("content type", contentType, CONTENT_TYPE_MAX);
        if (size > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "value has " + size + " bytes, but may never have more than " + BYTES_MAX);
        }
        byte[] copy = new byte[size];
        bytes.get(bytes.position(), copy);
        return new Value(copy, shared(contentType));
    }

    /** Interns common content types, because values are numerous and long-lived. */
    private static String shared(String contentType) {
        return switch (contentType) {
            case "" -> "";
            case "text/plain" -> "text/plain";
            case "application/json" -> "application/json";
            case "application/octet-stream" -> "application/octet-stream";
            case "application/x-protobuf" -> "application/x-protobuf";
            default -> contentType;
        };
    }

    /** A text, as UTF-8, of content type {@code text/plain}. */
    public static Value of(String text) {
        Objects.requireNonNull(text, "text must not be null");
        return of(text.getBytes(StandardCharsets.UTF_8), "text/plain");
    }

    /** A copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** A read-only view of the bytes. */
    public ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** How many bytes. */
    public int size() {
        return bytes.length;
    }

    /** The bytes as UTF-8 text; malformed parts are replaced by U+FFFD. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The content type, such as {@code application/json}; empty if not specified. */
    public String contentType() {
        return contentType;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Value value
                && Arrays.equals(value.bytes, bytes)
                && value.contentType.equals(contentType);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " bytes" + (contentType.isEmpty() ? "" : " of " + contentType);
    }
}
