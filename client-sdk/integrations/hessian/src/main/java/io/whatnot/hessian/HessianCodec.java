package io.whatnot.hessian;

import io.whatnot.client.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Writes Java objects as Hessian 1. Only objects of registered types are written and read, so that somebody who can put a value can't have
 * others run code by it.
 *
 * <pre>{@code
 * Codec<Order> orders = HessianCodec.of(Order.class, OrderLine.class, Currency.class);
 * }</pre>
 *
 * <p>Besides, fields may be declared as {@code String}, {@code Object}, primitive types and their classes, {@code BigDecimal}, {@code Date}, {@code
 * Instant}, {@code Duration}, {@code LocalDate}, {@code LocalTime}, {@code LocalDateTime}, {@code Collection}, {@code List}, {@code Set}, {@code Map}, and
 * arrays of these. Lists are read as {@code ArrayList}, sets as {@code HashSet}, maps as {@code HashMap}. An object that is there twice is read
 * as two. Records, and objects that refer to themselves, are not supported.
 *
 * <p>Hessian 2 is not used, because the library's reader for it allocates as many fields as the input claims to have.
 */
public final class HessianCodec {
    /** How deep objects may be nested. */
    static final int DEPTH_MAX = 50;

    private HessianCodec() {}

    /**
     * A codec for objects of that type.
     *
     * @param type the type: a class that implements {@code Serializable}, or an enum
     * @param parts the types of all other objects that are in it. Subclasses have to be named too
     * @throws IllegalArgumentException if Hessian can't write one of them
     */
    public static <V> Codec<V> of(Class<V> type, Class<?>... parts) {
        RegisteredTypes types = new RegisteredTypes(type, parts);
        return Codec.of(
                "application/x-hessian", object -> write(object, types), bytes -> type.cast(read(bytes, types)));
    }

    private static byte[] write(Object object, RegisteredTypes types) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LimitedOutput output = new LimitedOutput(bytes, types);
        output.writeObject(object);
        output.flush();
        return bytes.toByteArray();
    }

    private static Object read(byte[] bytes, RegisteredTypes types) throws IOException {
        return new LimitedInput(bytes, types).readWhole();
    }
}
