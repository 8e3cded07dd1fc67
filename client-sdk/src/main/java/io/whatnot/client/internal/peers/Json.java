package io.whatnot.client.internal.peers;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/** A JSON value. As in Kubernetes' API, a property that is missing or null reads as an empty one. A library's tree would keep whole lists of pods, which can be larger than the application's free heap. */
record Json(String text, Map<String, Json> properties, List<Json> items) {
    static final Json MISSING = new Json("", Map.of(), List.of());

    /** The memory that one document may take, roughly. */
    private static final int KEPT_BYTES_MAX = 4 << 20;

    private static final int BYTES_PER_VALUE = 100;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(KEPT_BYTES_MAX)
                    .maxNestingDepth(100)
                    .build())
            .build();

    /** The input is not JSON, or is too large to keep. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreadableException(String what) {
            super(what);
        }
    }

    Json at(String... path) {
        Json value = this;
        for (String name : path) {
            value = value.properties.getOrDefault(name, MISSING);
        }
        return value;
    }

    String textAt(String... path) {
        return at(path).text;
    }

    boolean has(String... path) {
        return !at(path).equals(MISSING);
    }

    /** The properties of an object of texts. */
    Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        properties.forEach((name, value) -> texts.put(name, value.text));
        return texts;
    }

    /** Reads one value. It skips each property, at any depth, whose name is not wanted. */
    static Json read(InputStream in, Predicate<String> wanted) throws IOException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), in)) {
            return parser.nextToken() == null ? MISSING : new Reader(parser, wanted).value();
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (StreamConstraintsException e) {
            throw tooLarge();
        } catch (JacksonException e) {
            throw new UnreadableException("not JSON, or is cut short");
        }
    }

    private static UnreadableException tooLarge() {
        return new UnreadableException("too large to keep in " + (KEPT_BYTES_MAX >> 20) + " MiB");
    }

    /** An object whose values are texts, booleans, or lists and objects of those. */
    static byte[] write(Map<String, ?> object) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
            write(object, generator);
        }
        return out.toByteArray();
    }

    private static void write(Object value, JsonGenerator generator) {
        switch (value) {
            case Map<?, ?> object -> {
                generator.writeStartObject();
                object.forEach((name, each) -> write(each, generator.writeName(name.toString())));
                generator.writeEndObject();
            }
            case List<?> list -> {
                generator.writeStartArray();
                list.forEach(each -> write(each, generator));
                generator.writeEndArray();
            }
            case Boolean flag -> generator.writeBoolean(flag);
            default -> generator.writeString(value.toString());
        }
    }

    private static final class Reader {
        private final JsonParser parser;
        private final Predicate<String> wanted;
        private long keptBytes;

        Reader(JsonParser parser, Predicate<String> wanted) {
            this.parser = parser;
            this.wanted = wanted;
        }

        Json value() throws UnreadableException {
            keep(BYTES_PER_VALUE);
            return switch (parser.currentToken()) {
                case START_OBJECT -> object();
                case START_ARRAY -> array();
                case VALUE_NULL -> MISSING;
                default -> {
                    String text = parser.getString();
                    keep(text.length());
                    yield new Json(text, Map.of(), List.of());
                }
            };
        }

        private Json object() throws UnreadableException {
            Map<String, Json> properties = new TreeMap<>();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                if (wanted.test(name)) {
                    keep(name.length());
                    properties.put(name, value());
                } else {
                    parser.skipChildren();
                }
            }
            return new Json("", properties, List.of());
        }

        private Json array() throws UnreadableException {
            List<Json> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value());
            }
            return new Json("", Map.of(), items);
        }

        private void keep(int bytes) throws UnreadableException {
            keptBytes += bytes;
            if (keptBytes > KEPT_BYTES_MAX) {
                throw tooLarge();
            }
        }
    }
}
