package io.whatnot.cache.internal.copy;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Currency;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out whether nobody can change an object, or anything that it refers to. In a doubt, the answer is no. */
public final class Immutables {
    /** Some cache a hash or a text in a field, and the JDK does not show the fields of any. */
    private static final Set<Class<?>> VALUES = Set.of(
            Object.class,
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            MathContext.class,
            UUID.class,
            Locale.class,
            Currency.class,
            URI.class,
            URL.class,
            File.class,
            Pattern.class,
            Class.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            InetSocketAddress.class);

    private static final List<Class<?>> FAMILIES = List.of(Enum.class, Charset.class, InetAddress.class, Path.class);

    private static final Pattern CONTAINER =
            Pattern.compile("java\\.util\\.(ImmutableCollections\\$.*|Collections\\$(Empty|Singleton)(List|Set|Map))");

    /** Those of Guava and Protocol Buffers, by simple names, because a jar may have moved their packages. */
    private static final Set<String> LIBRARY_CONTAINERS = Set.of("ImmutableCollection", "ImmutableMap");

    private static final Set<String> LIBRARY_VALUES = Set.of("AbstractMessageLite", "ByteString");

    private enum Kind {
        IMMUTABLE,
        CONTAINER,
        FINAL_FIELDS,
        MUTABLE
    }

    /** @param open the fields whose values decide */
    private record Shape(Kind kind, List<Field> open) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return shapeOf(type);
        }
    };

    private Immutables() {}

    /** Whether that holds for all objects of exactly this class. */
    static boolean isImmutable(Class<?> type) {
        return SHAPES.get(type).kind == Kind.IMMUTABLE;
    }

    public static boolean isDeeplyImmutable(Object value) {
        if (isImmutable(value.getClass())) {
            return true;
        }
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(List.of(value));
        for (Object next = open.poll(); next != null; next = open.poll()) {
            Shape shape = SHAPES.get(next.getClass());
            if (shape.kind == Kind.MUTABLE) {
                return false;
            } else if (shape.kind != Kind.IMMUTABLE && seen.add(next)) {
                partsOf(next, shape).filter(Objects::nonNull).forEach(open::add);
            }
        }
        return true;
    }

    private static Stream<?> partsOf(Object value, Shape shape) {
        if (shape.kind == Kind.FINAL_FIELDS) {
            return shape.open.stream().map(field -> read(field, value));
        } else if (value instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream());
        }
        return value instanceof Optional<?> optional ? optional.stream() : ((Collection<?>) value).stream();
    }

    static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible", e);
        }
    }

    private static Shape shapeOf(Class<?> type) {
        List<Class<?>> line = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .toList();
        boolean isTime =
                type.getName().startsWith("java.time.") && !type.getName().endsWith("Builder");
        if (VALUES.contains(type)
                || isTime
                || FAMILIES.stream().anyMatch(family -> family.isAssignableFrom(type))
                || hasAny(line, LIBRARY_VALUES)) {
            return new Shape(Kind.IMMUTABLE, List.of());
        } else if (type == Optional.class
                || CONTAINER.matcher(type.getName()).matches()
                || hasAny(line, LIBRARY_CONTAINERS)) {
            return new Shape(Kind.CONTAINER, List.of());
        }
        List<Field> fields = fieldsOf(type);
        if (type.isArray()
                || !fields.stream()
                        .allMatch(field -> Modifier.isFinal(field.getModifiers()) && field.trySetAccessible())) {
            return new Shape(Kind.MUTABLE, List.of());
        }
        List<Field> open = fields.stream()
                .filter(field -> !isAlwaysImmutable(field.getType()))
                .toList();
        return new Shape(open.isEmpty() ? Kind.IMMUTABLE : Kind.FINAL_FIELDS, open);
    }

    private static boolean hasAny(List<Class<?>> line, Set<String> names) {
        return line.stream()
                .anyMatch(type ->
                        names.contains(type.getSimpleName()) && type.getName().contains(".google."));
    }

    private static boolean isAlwaysImmutable(Class<?> declared) {
        return declared.isPrimitive()
                || declared.isEnum()
                || (VALUES.contains(declared) && Modifier.isFinal(declared.getModifiers()));
    }

    /** With those of its superclasses. */
    static List<Field> fieldsOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
    }
}
