package io.whatnot.cache;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The text of a key, by which all processes recognize it. {@code hashCode} and {@code toString} can't serve for that, because they
 * may differ between JVMs. The text of a key never changes with the version of Whatnot. Different keys may have the same text.
 */
public final class KeyText {
    /**
     * The text for a key that processes can't compare. Any write of the cache drops the entry of such a key, and a write of such a key
     * drops all entries.
     */
    public static final String UNKNOWN = "?";

    /** The classes whose specification fixes their {@code toString}. */
    private static final Set<Class<?>> PRINTED = Set.of(
            String.class,
            Long.class,
            Integer.class,
            Short.class,
            Byte.class,
            Character.class,
            Boolean.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Instant.class,
            Duration.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetDateTime.class,
            Year.class,
            YearMonth.class);

    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            return accessorsOf(type);
        }
    };

    private KeyText() {}

    /**
     * Returns the text of a string, number, character, boolean, UUID or enum; of an {@code Instant}, {@code Duration}, {@code Year},
     * {@code YearMonth}, {@code OffsetDateTime}, or local date or time; or of a record, list, set or {@code Optional} of these and
     * null. A record's text is that of the list of its components, so keep their order.
     *
     * @throws IllegalArgumentException for any other key, and for a record with an {@code equals} of its own
     */
    public static String of(@Nullable Object key) {
        if (key == null || PRINTED.contains(key.getClass())) {
            return String.valueOf(key);
        } else if (key instanceof Enum<?> constant) {
            return constant.name();
        } else if (key instanceof Double || key instanceof Float) {
            // The decimal text differs between versions of Java.
            return Double.toHexString(((Number) key).doubleValue());
        } else if (key instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        } else if (key instanceof List<?> list) {
            return list.stream().map(KeyText::of).collect(joining(",", "[", "]"));
        } else if (key instanceof Set<?> set) {
            return set.stream().map(KeyText::of).sorted().collect(joining(",", "{", "}"));
        } else if (key instanceof Record) {
            return of(componentsOf(key));
        } else if (key.getClass().isArray()) {
            throw new IllegalArgumentException(
                    "a " + key.getClass().getTypeName()
                            + " can't be the key of a cache, or a part of one, because an array equals only itself; use a list or a string");
        }
        throw refusal(key.getClass(), "it has no text that is certainly the same in all processes");
    }

    private static List<@Nullable Object> componentsOf(Object record) {
        List<@Nullable Object> components = new ArrayList<>();
        for (Method accessor : ACCESSORS.get(record.getClass())) {
            try {
                components.add(accessor.invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("the key's method " + accessor + " has failed", e);
            }
        }
        return components;
    }

    private static List<Method> accessorsOf(Class<?> record) {
        for (Method method : record.getDeclaredMethods()) {
            // The compiler's method is final. Another may call records equal whose components differ.
            if (method.getName().equals("equals") && !Modifier.isFinal(method.getModifiers())) {
                throw refusal(record, "it is a record with an equals method of its own");
            }
        }
        List<Method> accessors = new ArrayList<>();
        for (RecordComponent component : record.getRecordComponents()) {
            Method accessor = component.getAccessor();
            if (!accessor.trySetAccessible()) {
                throw refusal(record, "its module does not open its package to io.whatnot.cache");
            }
            accessors.add(accessor);
        }
        return List.copyOf(accessors);
    }

    private static IllegalArgumentException refusal(Class<?> type, String why) {
        return new IllegalArgumentException(
                "a " + type.getTypeName()
                        + " can't be the key of a coherent cache, or a part of one: " + why
                        + ". Use strings, numbers, UUIDs, enums, or records or lists of these, or set keyText(function) on the cache's builder");
    }
}
