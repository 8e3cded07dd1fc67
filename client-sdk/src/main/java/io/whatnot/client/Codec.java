package io.whatnot.client;

import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Value;

/**
 * Converts objects of one type to values of elements, and back. The cluster stores only the bytes. Thread-safe if its functions
 * are.
 *
 * <pre>{@code
 * Codec<Order> orders = Codec.json(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Order.class));
 * shop.put("/orders/42", orders.encode(order));
 * Optional<Order> order = shop.get("/orders/42").map(orders::decode);
 * }</pre>
 *
 * @param <V> the type of the objects
 */
public interface Codec<V> {
    /**
     * Converts an object to a value.
     *
     * @throws IllegalArgumentException if the object can't be converted, or takes more than 1 MiB
     */
    Value encode(V object);

    /**
     * Converts a value to an object.
     *
     * @throws IllegalArgumentException if the value can't be converted
     */
    V decode(Value value);

    /**
     * Converts the value of an element to an object. Use it with {@link Namespace#get}, {@link Namespace#children} and {@link
     * Namespace#subtree}.
     *
     * @throws IllegalArgumentException if the value can't be converted; the message names the element
     */
    default V decode(ElementView element) {
        try {
            return decode(element.value());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("in " + element.path() + ", " + e.getMessage(), e);
        }
    }

    /** Texts, as UTF-8. */
    static Codec<String> text() {
        return new FunctionCodec<>(
                "text/plain",
                text -> Value.of(text).bytes(),
                bytes -> Value.of(bytes, "").text());
    }

    /** Bytes, unchanged. */
    static Codec<byte[]> bytes() {
        return new FunctionCodec<>("application/octet-stream", bytes -> bytes, bytes -> bytes);
    }

    /**
     * JSON, with any library. For Jackson, use {@code mapper::writeValueAsBytes} and {@code bytes -> mapper.readValue(bytes,
     * T.class)}.
     */
    static <V> Codec<V> json(Writer<V> writer, Reader<V> reader) {
        return new FunctionCodec<>("application/json", writer, reader);
    }

    /** Messages of protobuf: {@code Codec.protobuf(Order::toByteArray, Order::parseFrom)}. */
    static <V> Codec<V> protobuf(Writer<V> writer, Reader<V> reader) {
        return new FunctionCodec<>("application/x-protobuf", writer, reader);
    }

    /**
     * Another format.
     *
     * @param contentType the name of the format, which other clients see: at most 255 characters
     */
    static <V> Codec<V> of(String contentType, Writer<V> writer, Reader<V> reader) {
        return new FunctionCodec<>(contentType, writer, reader);
    }

    /**
     * Writes an object.
     *
     * @param <V> the type of the objects
     */
    @FunctionalInterface
    interface Writer<V> {
        /** The object as bytes.
         *
         * @throws Exception if it can't be written */
        byte[] write(V object) throws Exception;
    }

    /**
     * Reads an object.
     *
     * @param <V> the type of the objects
     */
    @FunctionalInterface
    interface Reader<V> {
        /**
         * Converts bytes to an object.
         *
         * @throws Exception if the bytes are invalid
         */
        V read(byte[] bytes) throws Exception;
    }
}
