package io.whatnot.client;

import io.whatnot.core.model.Value;
import java.util.Objects;

/**
 * A codec made of two functions.
 *
 * @param contentType the name of the format
 * @param writer from objects to bytes
 * @param reader from bytes to objects
 */
record FunctionCodec<V>(String contentType, Codec.Writer<V> writer, Codec.Reader<V> reader) implements Codec<V> {
    FunctionCodec {
        Value.of(new byte[0], contentType); // whose rules it has to meet
        Objects.requireNonNull(writer, "writer must not be null");
        Objects.requireNonNull(reader, "reader must not be null");
    }

    @Override
    public Value encode(V object) {
        Objects.requireNonNull(object, "a value can't be null; delete the element, or register it without a value");
        byte[] bytes;
        try {
            bytes = Objects.requireNonNull(writer.write(object), "the writer returned null");
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "a " + object.getClass().getName() + " can't be written as " + contentType + ": " + e.getMessage(),
                    e);
        }
        return Value.of(bytes, contentType);
    }

    @Override
    public V decode(Value value) {
        try {
            return Objects.requireNonNull(reader.read(value.bytes()), "the reader returned null");
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "a value of " + value + " can't be read as " + contentType + ": " + e.getMessage(), e);
        }
    }
}
