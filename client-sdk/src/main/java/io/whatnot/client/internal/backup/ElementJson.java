package io.whatnot.client.internal.backup;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.Key;
import io.whatnot.core.model.KeyPaths;
import io.whatnot.core.model.Value;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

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
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    static ElementJson ofKey(Key key, Value value) {
        return new ElementJson(KeyPaths.deciding(key), value, 0, key);
    }

    String toJson() {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            if (key == null) {
                json.writeStringProperty("path", path.toString());
            } else {
                json.writeBinaryProperty("key", key.array());
            }
            if (!value.equals(Value.NONE)) {
                // With escapes, more text might not fit into a line.
                boolean isLarge = key != null || value.size() > ElementCommand.VALUE_BYTES_MAX;
                String text = isLarge ? null : textOrNull(value.bytes());
                if (text == null) {
                    json.writeName("base64");
                    json.writeBinary(value.bytes());
                } else {
                    json.writeStringProperty("text", text);
                }
                if (!value.contentType().isEmpty()) {
                    json.writeStringProperty("contentType", value.contentType());
                }
            }
            if (ttlMillis != 0) {
                json.writeNumberProperty("ttl", ttlMillis);
            }
            json.writeEndObject();
        }
        return line.toString();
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
    static ElementJson parse(String line) {
        String path = null;
        Key key = null;
        byte[] bytes = null;
        String contentType = null;
        long ttlMillis = 0;
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("this is not a JSON object");
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                JsonToken token = json.nextToken();
                boolean number = name.equals("ttl");
                if (token != (number ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_STRING)) {
                    throw new IllegalArgumentException(name + (number ? " is not a whole number" : " is not text"));
                }
                if (bytes != null && (name.equals("text") || name.equals("base64"))) {
                    throw new IllegalArgumentException("both text and base64 are set; use one of them");
                }
                switch (name) {
                    case "path" -> path = json.getString();
                    case "key" -> key = Key.wrap(json.getBinaryValue());
                    case "text" -> bytes = whole(name, json.getString()).getBytes(StandardCharsets.UTF_8);
                    case "base64" -> bytes = json.getBinaryValue();
                    case "contentType" -> contentType = whole(name, json.getString());
                    case "ttl" -> ttlMillis = json.getLongValue();
                    default ->
                        throw new IllegalArgumentException("unknown property " + name
                                + "; the properties are path, text, base64, contentType, ttl");
                }
            }
            if (json.nextToken() != null) {
                throw new IllegalArgumentException("there is more text after the object");
            }
        } catch (JacksonException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        }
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
