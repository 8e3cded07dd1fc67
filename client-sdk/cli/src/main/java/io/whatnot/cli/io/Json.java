package io.whatnot.cli.io;

import io.whatnot.core.model.JsonTwins;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Token;
import io.whatnot.core.model.Value;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * What commands show, as JSON in one line. Records are objects with the names of their components; what is absent is left out; ids of leases are
 * text, as {@code admin revoke} takes them; values are as in an export, {@code text} or {@code base64}. Jackson's databind would have to be loaded at each start of the command line.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    public static String of(Object view) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(json, view);
        }
        return withoutControls(text.toString());
    }

    /** JSON allows DEL and the controls U+0080 to U+009F in strings, but terminals obey some of them. */
    private static String withoutControls(String json) {
        StringBuilder escaped = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < json.length(); i++) {
            if (Character.isISOControl(json.charAt(i))) {
                escaped.append(json, copied, i).append(String.format("\\u%04X", (int) json.charAt(i)));
                copied = i + 1;
            }
        }
        return copied == 0 ? json : escaped.append(json, copied, json.length()).toString();
    }

    private static void write(JsonGenerator json, Object view) {
        switch (view) {
            case Boolean truth -> json.writeBoolean(truth);
            case Long _, Integer _ -> json.writeNumber(((Number) view).longValue());
            case Double number -> json.writeNumber(number);
            case Revision revision -> json.writeNumber(revision.value());
            case Token token -> json.writeNumber(token.value());
            case Value value -> write(json, value);
            case Collection<?> all -> {
                json.writeStartArray();
                all.forEach(each -> write(json, each));
                json.writeEndArray();
            }
            case Map<?, ?> all -> {
                json.writeStartObject();
                all.forEach((name, value) -> property(json, String.valueOf(name), value));
                json.writeEndObject();
            }
            case Record record
            when !(view instanceof LeaseId) -> {
                json.writeStartObject();
                for (RecordComponent component : record.getClass().getRecordComponents()) {
                    property(json, component.getName(), read(record, component));
                }
                json.writeEndObject();
            }
            default -> json.writeString(view.toString());
        }
    }

    private static void write(JsonGenerator json, Value value) {
        json.writeStartObject();
        byte[] bytes = value.bytes();
        try {
            json.writeStringProperty(
                    "text",
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString());
        } catch (CharacterCodingException e) {
            json.writeName("base64");
            json.writeBinary(bytes);
        }
        json.writeStringProperty("contentType", value.contentType());
        json.writeEndObject();
    }

    private static void property(JsonGenerator json, String name, @Nullable Object value) {
        Object present = value instanceof Optional<?> optional
                ? optional.orElse(null)
                : value instanceof OptionalLong number ? (number.isPresent() ? number.getAsLong() : null) : value;
        if (present != null) {
            json.writeName(name);
            write(json, present);
            long number = wholeNumberOf(present);
            if (JsonTwins.isNeededFor(number)) {
                json.writeStringProperty(JsonTwins.keyOf(name), Long.toString(number));
            }
        }
    }

    /** Returns 0 for everything that is not written as a number of 64 bits. */
    private static long wholeNumberOf(Object view) {
        if (view instanceof Revision revision) {
            return revision.value();
        }
        if (view instanceof Token token) {
            return token.value();
        }
        return view instanceof Long number ? number : 0;
    }

    private static @Nullable Object read(Record record, RecordComponent component) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("what commands show are public records", e);
        }
    }
}
