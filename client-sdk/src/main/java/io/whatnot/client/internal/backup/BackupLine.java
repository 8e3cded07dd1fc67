package io.whatnot.client.internal.backup;

import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/** A line of a backup or an export: a JSON object of strings, integers and booleans. The first property gives the line's kind. */
final class BackupLine {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** The name under which each kind of line is counted. */
    private static final Map<String, String> COUNTED = Map.of(
            "setting", "settings",
            "role", "permissions",
            "grant", "roles of users",
            "namespace", "namespaces",
            "keyNamespace", "namespaces",
            "pool", "pools",
            "prune", "pruning policies",
            "path", "elements",
            "key", "elements");

    /** The keys that name the kind of a line. Some also occur in lines of another kind, which comes earlier here. */
    private static final List<String> KINDS = List.of(
            "backup",
            "end",
            "setting",
            "role",
            "path",
            "grant",
            "user",
            "namespace",
            "deadlockBreak",
            "pool",
            "prune",
            "keyNamespace",
            "key");

    private final Map<String, Object> properties = new LinkedHashMap<>();

    private BackupLine() {}

    static BackupLine of(String kind, Object value) {
        return new BackupLine().with(kind, value);
    }

    BackupLine with(String name, Object value) {
        properties.put(name, value);
        return this;
    }

    String toJson() {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject();
            properties.forEach((name, value) -> {
                switch (value) {
                    case Boolean truth -> json.writeBooleanProperty(name, truth);
                    case byte[] bytes -> json.writeBinaryProperty(name, bytes);
                    case Number number -> json.writeNumberProperty(name, number.longValue());
                    default -> json.writeStringProperty(name, value.toString());
                }
            });
            json.writeEndObject();
        }
        return line.toString();
    }

    /**
     * Parses a line.
     *
     * @throws IllegalArgumentException if the line is not such a JSON object
     */
    static BackupLine parse(String line) {
        BackupLine parsed = new BackupLine();
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("this is not a JSON object");
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = json.currentName();
                JsonToken token = json.nextToken();
                switch (token) {
                    case VALUE_STRING -> parsed.with(name, json.getString());
                    case VALUE_NUMBER_INT -> parsed.with(name, json.getLongValue());
                    case VALUE_TRUE, VALUE_FALSE -> parsed.with(name, token == JsonToken.VALUE_TRUE);
                    default ->
                        throw new IllegalArgumentException(name + " can't be null, a fraction, a list or an object");
                }
            }
            if (json.nextToken() != null) {
                throw new IllegalArgumentException("there is more text after the object");
            }
        } catch (UnexpectedEndOfInputException e) {
            throw new IllegalArgumentException("it is cut off, so the file is not complete", e);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        }
        if (parsed.properties.isEmpty()) {
            throw new IllegalArgumentException("the object is empty");
        }
        return parsed;
    }

    /** Adds lines of one kind to the counts reported to the user. */
    static void count(String kind, long lines, Map<String, Long> counts) {
        String what = COUNTED.get(kind);
        if (what != null) {
            counts.merge(what, lines, Long::sum);
        }
    }

    /** What the line describes. The order of its keys does not matter, because tools for JSON sort them. */
    String kind() {
        for (String kind : KINDS) {
            if (properties.containsKey(kind)) {
                return kind;
            }
        }
        return properties.keySet().iterator().next();
    }

    Set<String> names() {
        return properties.keySet();
    }

    boolean has(String name) {
        return properties.containsKey(name);
    }

    String text(String name) {
        return value(name, String.class, "text");
    }

    byte[] bytes(String name) {
        String text = text(name);
        try {
            return Base64Variants.getDefaultVariant().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + " is not Base64: " + e.getMessage(), e);
        }
    }

    long number(String name) {
        return value(name, Long.class, "a whole number");
    }

    boolean truth(String name) {
        return value(name, Boolean.class, "true or false");
    }

    private <T> T value(String name, Class<T> type, String inWords) {
        Object value = properties.get(name);
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(name + (value == null ? " is missing" : " is not " + inWords));
        }
        return type.cast(value);
    }
}
