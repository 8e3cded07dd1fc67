package io.whatnot.node.port.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.whatnot.core.model.Query;
import io.whatnot.core.protocol.v1.V1;
import java.io.StringWriter;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts protocol messages with protobuf's JSON mapping: names as in {@code whatnot.proto} but in camel case, 64-bit
 * numbers as strings, and bytes in Base64. Fields with default values are omitted.
 */
final class Json {
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private Json() {}

    static String of(MessageOrBuilder message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("a message without Any can be printed", e);
        }
    }

    /** Builds a JSON object. The callback writes its properties. */
    static String object(Consumer<JsonGenerator> properties) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            properties.accept(json);
            json.writeEndObject();
        }
        return text.toString();
    }

    /**
     * Reads a body into a message.
     *
     * @throws IllegalArgumentException if the body is not valid JSON for the message
     */
    static <B extends Message.Builder> B read(String json, B into) {
        String invalid =
                "the body is not valid JSON for " + into.getDescriptorForType().getName() + ": ";
        // Protobuf's parser would ignore a repeated field, and all text after the first object.
        try (JsonParser strict = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            strict.nextToken();
            strict.skipChildren();
            if (strict.nextToken() != null) {
                throw new IllegalArgumentException(invalid + "it has text after its end");
            }
            JsonFormat.parser().merge(json, into);
            return into;
        } catch (JacksonException e) {
            throw new IllegalArgumentException(invalid + e.getOriginalMessage(), e);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(invalid + e.getMessage(), e);
        }
    }

    /**
     * Sets a message's fields from parameters of the same names. The path defaults to the root, and the limit to the
     * maximum.
     *
     * @throws IllegalArgumentException if a field is unknown or its value is invalid
     */
    static void set(Message.Builder message, Map<String, String> parameters) {
        FieldDescriptor path = message.getDescriptorForType().findFieldByName("path");
        if (path != null) {
            message.setField(path, "/");
        }
        FieldDescriptor limit = message.getDescriptorForType().findFieldByName("limit");
        if (limit != null) {
            message.setField(limit, Query.PAGE_MAX);
        }
        parameters.forEach((name, text) -> set(message, field(message, name), text));
    }

    private static FieldDescriptor field(Message.Builder message, String name) {
        return message.getDescriptorForType().getFields().stream()
                .filter(field -> field.getJsonName().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("parameter \"" + name + "\" is unknown; the parameters are: "
                                + message.getDescriptorForType().getFields().stream()
                                        .map(FieldDescriptor::getJsonName)
                                        .collect(Collectors.joining(", "))));
    }

    private static void set(Message.Builder message, FieldDescriptor field, String text) {
        if (field.isRepeated()) {
            for (String one : text.split(",", -1)) {
                message.addRepeatedField(field, value(field, one));
            }
        } else {
            message.setField(field, value(field, text));
        }
    }

    private static Object value(FieldDescriptor field, String text) {
        try {
            return switch (field.getJavaType()) {
                case STRING -> text;
                case INT -> Integer.parseUnsignedInt(text);
                case LONG -> Long.parseUnsignedLong(text);
                case BOOLEAN -> {
                    if (!text.matches("true|false")) {
                        throw new IllegalArgumentException("write true or false");
                    }
                    yield text.equals("true");
                }
                case ENUM -> {
                    EnumValueDescriptor value = field.getEnumType().findValueByName(text.toUpperCase(Locale.ROOT));
                    if (value == null) {
                        throw new IllegalArgumentException("write one of "
                                + field.getEnumType().getValues().stream()
                                        .map(EnumValueDescriptor::getName)
                                        .collect(Collectors.joining(", ")));
                    }
                    yield value;
                }
                case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(text));
                case FLOAT, DOUBLE, MESSAGE ->
                    throw new IllegalArgumentException("this field can't be set by a parameter");
            };
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "parameter " + field.getJsonName() + " is \"" + text + "\"; write a whole number, 0 or higher", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "parameter " + field.getJsonName() + " is \"" + text + "\"; " + e.getMessage(), e);
        }
    }

    /** The HTTP status that best matches an error code. */
    static HttpResponseStatus status(V1.ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT, INVALID_PATH -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NO_SUCH_ELEMENT, NO_SUCH_NAMESPACE, NO_SUCH_POOL -> HttpResponseStatus.NOT_FOUND;
            case RATE_LIMITED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNAVAILABLE, RECOVERING, TIMEOUT -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case INTERNAL, ERROR_CODE_UNSPECIFIED, UNRECOGNIZED -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
            default -> HttpResponseStatus.CONFLICT;
        };
    }
}
