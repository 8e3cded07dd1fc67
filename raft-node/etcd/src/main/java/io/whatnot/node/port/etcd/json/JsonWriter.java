package io.whatnot.node.port.etcd.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import io.whatnot.node.port.etcd.call.EtcdError;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes replies as etcd does: names as in the messages, 64-bit numbers as strings, bytes in base64, no defaults. Protobuf's printer would copy a large answer several times. */
final class JsonWriter {
    private static final JsonFactory JSON = new JsonFactory();

    private JsonWriter() {}

    /**
     * Returns one JSON object.
     *
     * @param endsLine whether a line break follows, as in a stream
     * @param fields writes what is between the braces
     */
    static ByteBuf object(
            ByteBufAllocator memory, int expectedBytes, boolean endsLine, Consumer<JsonGenerator> fields) {
        ByteBuf bytes = memory.buffer(expectedBytes);
        try (JsonGenerator json =
                JSON.createGenerator(ObjectWriteContext.empty(), (OutputStream) new ByteBufOutputStream(bytes))) {
            json.writeStartObject();
            fields.accept(json);
            json.writeEndObject();
        } catch (RuntimeException | Error e) {
            bytes.release();
            throw e;
        }
        return endsLine ? bytes.writeByte('\n') : bytes;
    }

    static void fields(JsonGenerator json, Message message) {
        message.getAllFields().forEach((field, value) -> {
            json.writeName(field.getName());
            if (value instanceof List<?> items) {
                json.writeStartArray();
                items.forEach(item -> value(json, field, item));
                json.writeEndArray();
            } else {
                value(json, field, value);
            }
        });
    }

    /** Clients of etcd 3.4 look for {@code error}, and newer ones for {@code message}. */
    static void fields(JsonGenerator json, EtcdError error) {
        json.writeStringProperty("error", error.text());
        json.writeNumberProperty("code", error.code().value());
        json.writeStringProperty("message", error.text());
    }

    private static void value(JsonGenerator json, FieldDescriptor field, Object value) {
        switch (field.getJavaType()) {
            case MESSAGE -> {
                json.writeStartObject();
                fields(json, (Message) value);
                json.writeEndObject();
            }
            case BOOLEAN -> json.writeBoolean((Boolean) value);
            case STRING -> json.writeString((String) value);
            case BYTE_STRING -> json.writeBinary(((ByteString) value).toByteArray());
            case ENUM -> constant(json, (EnumValueDescriptor) value);
            case LONG -> json.writeString(isUnsigned(field) ? Long.toUnsignedString((Long) value) : value.toString());
            case INT -> json.writeNumber(isUnsigned(field) ? Integer.toUnsignedLong((Integer) value) : (Integer) value);
            case FLOAT, DOUBLE -> throw new AssertionError("etcd's API has no fractions: " + field.getFullName());
        }
    }

    private static void constant(JsonGenerator json, EnumValueDescriptor constant) {
        if (constant.getType().findValueByNumber(constant.getNumber()) == null) {
            json.writeNumber(constant.getNumber());
        } else {
            json.writeString(constant.getName());
        }
    }

    static boolean isUnsigned(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.UINT64 || field.getType() == FieldDescriptor.Type.UINT32;
    }
}
