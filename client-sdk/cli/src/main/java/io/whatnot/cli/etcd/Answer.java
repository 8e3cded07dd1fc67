package io.whatnot.cli.etcd;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** A JSON value from etcd's API. etcd leaves out fields that are 0, false or empty, so a missing field reads as that. */
record Answer(String text, Map<String, Answer> fields, List<Answer> items) {
    static final Answer MISSING = new Answer("", Map.of(), List.of());

    private static final JsonFactory FACTORY = new JsonFactory();

    /** The first value of the body; empty unless it is an object. */
    static Optional<Answer> parse(byte[] body) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            return parser.nextToken() == JsonToken.START_OBJECT ? Optional.of(read(parser)) : Optional.empty();
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    Answer at(String field) {
        return fields.getOrDefault(field, MISSING);
    }

    boolean isTrue() {
        return text.equals("true");
    }

    long number() throws IOException {
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw notOfEtcd("a number", e);
        }
    }

    byte[] bytes() throws IOException {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw notOfEtcd("Base64", e);
        }
    }

    private static IOException notOfEtcd(String expected, Exception cause) {
        return new IOException("an answer has other text where etcd's API has " + expected + ". Check the URLs", cause);
    }

    private static Answer read(JsonParser parser) {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            Map<String, Answer> fields = new HashMap<>();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                fields.put(name, read(parser));
            }
            return new Answer("", fields, List.of());
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Answer> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(read(parser));
            }
            return new Answer("", Map.of(), items);
        }
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? MISSING
                : new Answer(parser.getString(), Map.of(), List.of());
    }
}
