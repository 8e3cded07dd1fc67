package io.whatnot.node.port.etcd.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.whatnot.core.grpc.Code;
import io.whatnot.core.protocol.FieldLimit;
import io.whatnot.node.port.etcd.connection.Connection;
import io.whatnot.node.port.etcd.connection.RefusedCall;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a request from protobuf's mapping to JSON. Protobuf's own reader first builds a tree, so a request of 3 MiB could take
 * a node's heap. It also reads a misspelt constant as the default if it ignores unknown fields, as etcd's clients need.
 */
final class JsonReader {
    /** Protobuf's limit for its binary form. */
    private static final int DEPTH_MAX = 100;

    /** Far more than the 20 digits of a 64-bit number. */
    private static final int NUMBER_CHARACTERS_MAX = 64;

    /** Each nested message may be in an array. Names are not interned, because clients choose them. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(2 * DEPTH_MAX + 2)
                    .build())
            .build();

    private final JsonParser json;
    private int values;

    private JsonReader(JsonParser json) {
        this.json = json;
    }

    /** Reads one object, as {@link JsonObjects} has found it. */
    @SuppressWarnings("unchecked") // a message's builder builds messages of its class
    static <Q extends Message> Q read(Q prototype, byte[] object) throws RefusedCall {
        Message request;
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), object)) {
            json.nextToken();
            request = new JsonReader(json).message(prototype.newBuilderForType(), 0);
        } catch (JacksonException e) {
            throw invalid("the request is not valid JSON: " + e.getOriginalMessage());
        }
        if (request.getSerializedSize() > Connection.MESSAGE_BYTES_MAX) {
            throw new RefusedCall(
                    Code.RESOURCE_EXHAUSTED,
                    "the request has " + request.getSerializedSize() + " bytes, but a message may have at most "
                            + Connection.MESSAGE_BYTES_MAX);
        }
        return (Q) request;
    }

    private Message message(Message.Builder message, int depth) throws RefusedCall {
        if (depth > DEPTH_MAX) {
            throw invalid("messages are nested more than " + DEPTH_MAX + " levels deep");
        }
        BitSet seen = new BitSet();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            FieldDescriptor field = find(message.getDescriptorForType(), name);
            if (json.nextToken() == JsonToken.VALUE_NULL || field == null) {
                json.skipChildren();
                continue;
            }
            OneofDescriptor choice = field.getContainingOneof();
            if (choice != null && message.hasOneof(choice)) {
                throw invalid(
                        "the fields " + message.getOneofFieldDescriptor(choice).getName() + " and " + field.getName()
                                + " exclude each other; send only one");
            }
            if (seen.get(field.getIndex())) {
                throw invalid("the field " + field.getName() + " is there twice; send it once");
            }
            seen.set(field.getIndex());
            set(message, field, depth);
        }
        return message.build();
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                return field;
            }
        }
        return null;
    }

    private void set(Message.Builder message, FieldDescriptor field, int depth) throws RefusedCall {
        if (!field.isRepeated()) {
            message.setField(field, value(message, field, depth));
            return;
        }
        require(json.currentToken() == JsonToken.START_ARRAY, field, "an array");
        while (json.nextToken() != JsonToken.END_ARRAY) {
            message.addRepeatedField(field, value(message, field, depth));
        }
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) throws RefusedCall {
        if (++values > FieldLimit.FIELDS_MAX) {
            throw invalid("the request has more than " + FieldLimit.FIELDS_MAX + " fields; send several smaller ones");
        }
        JsonToken token = json.currentToken();
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                require(token == JsonToken.START_OBJECT, field, "an object");
                yield message(parent.newBuilderForField(field), depth + 1);
            }
            case BOOLEAN -> {
                require(token.isBoolean(), field, "true or false");
                yield token == JsonToken.VALUE_TRUE;
            }
            case STRING -> {
                require(token == JsonToken.VALUE_STRING, field, "a string");
                yield json.getString();
            }
            case BYTE_STRING -> bytes(field);
            case ENUM -> constant(field);
            case LONG -> whole(field, Long.SIZE);
            case INT -> (int) whole(field, Integer.SIZE);
            case FLOAT, DOUBLE -> throw new AssertionError("etcd's API has no fractions: " + field.getFullName());
        };
    }

    private ByteString bytes(FieldDescriptor field) throws RefusedCall {
        require(json.currentToken() == JsonToken.VALUE_STRING, field, "a string in base64");
        String text = json.getString().replace("\n", "").replace("\r", ""); // the program base64 breaks its lines
        boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        try {
            return UnsafeByteOperations.unsafeWrap(
                    (isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException e) {
            throw wrong(field, "a string in base64");
        }
    }

    /** A misspelt name is refused. Read as the default, it would turn a comparison into another one. */
    private EnumValueDescriptor constant(FieldDescriptor field) throws RefusedCall {
        if (json.currentToken().isNumeric()) {
            return field.getEnumType().findValueByNumberCreatingIfUnknown((int) whole(field, Integer.SIZE));
        }
        EnumValueDescriptor named = json.currentToken() == JsonToken.VALUE_STRING
                ? field.getEnumType().findValueByName(json.getString())
                : null;
        if (named == null) {
            throw wrong(field, "a number or one of " + field.getEnumType().getValues());
        }
        return named;
    }

    /** Also accepts 1.0 and 1e3, as clients without integers write them. */
    private long whole(FieldDescriptor field, int bits) throws RefusedCall {
        String rule = "a whole number that fits into " + bits + " bits";
        JsonToken token = json.currentToken();
        require(token.isNumeric() || token == JsonToken.VALUE_STRING, field, rule);
        String text = json.getString();
        require(text.length() <= NUMBER_CHARACTERS_MAX, field, rule);
        try {
            BigDecimal number = new BigDecimal(text);
            require(Math.abs((long) number.scale()) <= NUMBER_CHARACTERS_MAX, field, rule); // 1e999999999 takes minutes
            BigInteger whole = number.toBigIntegerExact();
            require(
                    JsonWriter.isUnsigned(field)
                            ? whole.signum() >= 0 && whole.bitLength() <= bits
                            : whole.bitLength() < bits,
                    field,
                    rule);
            return whole.longValue();
        } catch (NumberFormatException | ArithmeticException e) {
            throw wrong(field, rule);
        }
    }

    private static void require(boolean holds, FieldDescriptor field, String rule) throws RefusedCall {
        if (!holds) {
            throw wrong(field, rule);
        }
    }

    /** Does not quote the value, which may be a secret. */
    private static RefusedCall wrong(FieldDescriptor field, String rule) {
        return invalid("the field " + field.getName() + " of "
                + field.getContainingType().getName() + " must be " + rule);
    }

    private static RefusedCall invalid(String text) {
        return new RefusedCall(Code.INVALID_ARGUMENT, text);
    }
}
