package io.whatnot.client.internal.backup;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.Value;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An element as a JSON object. The properties are {@code path}, the value if there is one ({@code text}, or
 * {@code base64} if it is not UTF-8), {@code contentType}, and {@code ttl} in milliseconds. A key that has no path
 * has {@code key}, in Base64, instead of {@code path}.
 *
 * @param path the element's path
 * @param value the element's value
 * @param ttlMillis how long after its last put the element is deleted; 0 for never
 * @param key the key, if it has no path; {@code path} is then the one that decides about its locks and rights
 */
record ElementJson(
        AbsolutePath path,
        Value value,
        long ttlMillis,
        @Nullable Key key) {
    private static final Set<String> PROPERTIES = Set.of("path", "key", "text", "base64", "contentType", "ttl");

    static ElementJson ofKey(Key key, Value value) {
        return new ElementJson(KeyPaths.deciding(key), value, 0, key);
    }

    String toJson() {
        BackupLine line = key == null ? BackupLine.of("path", path) : BackupLine.of("key", key.array());
        if (!value.equals(Value.NONE)) {
            // With escapes, more text might not fit into a line.
            boolean isLarge = key != null || value.size() > ElementCommand.VALUE_BYTES_MAX;
            String text = isLarge ? null : textOrNull(value.bytes());
            line.with(text == null ? "base64" : "text", text == null ? value.bytes() : text);
            if (!value.contentType().isEmpty()) {
                line.with("contentType", value.contentType());
            }
        }
        return (ttlMillis == 0 ? line : line.with("ttl", ttlMillis)).toJson();
    }

    private static @Nullable String textOrNull(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if the line is not a valid element
     */
    static ElementJson parse(String text) {
        BackupLine line = BackupLine.parse(text);
        for (String name : line.names()) {
            if (!PROPERTIES.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown property " + name + "; the properties are path, text, base64, contentType, ttl");
            }
        }
        if (line.has("text") && line.has("base64")) {
            throw new IllegalArgumentException("both text and base64 are set; use one of them");
        }
        String path = line.has("path") ? line.text("path") : null;
        Key key = line.has("key") ? Key.wrap(line.bytes("key")) : null;
        byte[] bytes = line.has("text")
                ? whole("text", line.text("text")).getBytes(StandardCharsets.UTF_8)
                : line.has("base64") ? line.bytes("base64") : null;
        String contentType = line.has("contentType") ? whole("contentType", line.text("contentType")) : null;
        long ttlMillis = line.has("ttl") ? line.number("ttl") : 0;
        if (path == null && key == null) {
            throw new IllegalArgumentException("the path is missing");
        }
        if (key != null && (path != null || ttlMillis != 0)) {
            throw new IllegalArgumentException("a line with a key can have neither a path nor a ttl");
        }
        if (ttlMillis < 0) {
            throw new IllegalArgumentException("ttl is negative");
        }
        Value value = bytes == null && contentType == null
                ? Value.NONE
                : Value.of(bytes == null ? new byte[0] : bytes, contentType == null ? "" : contentType);
        return path == null
                ? ofKey(Objects.requireNonNull(key), value)
                : new ElementJson(AbsolutePath.parse(path), value, ttlMillis, null);
    }

    /** Refuses half of a surrogate pair, which would become "?" in UTF-8. */
    private static String whole(String name, String text) {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
                throw new IllegalArgumentException(String.format(
                        "%s contains \\u%04x, which is half of a character. Write both halves of the surrogate"
                                + " pair",
                        name, (int) text.charAt(i)));
            }
        }
        return text;
    }
}
