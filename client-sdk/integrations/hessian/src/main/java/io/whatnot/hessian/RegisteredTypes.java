package io.whatnot.hessian;

import com.caucho.hessian.io.Deserializer;
import com.caucho.hessian.io.HessianProtocolException;
import com.caucho.hessian.io.Serializer;
import com.caucho.hessian.io.SerializerFactory;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets Hessian write and read objects of these types alone. It asks here for each type that it comes across, in both directions. */
@SuppressWarnings("rawtypes") // as Hessian has it
final class RegisteredTypes extends SerializerFactory {
    /** What everybody may use. */
    private static final Set<Class<?>> PLAIN = Set.of(
            Object.class,
            String.class,
            Boolean.class,
            Byte.class,
            Short.class,
            Character.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigDecimal.class,
            Date.class,
            Instant.class,
            Duration.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            Collection.class,
            List.class,
            ArrayList.class,
            Set.class,
            HashSet.class,
            Map.class,
            HashMap.class);

    /** Those that Hessian reads as another type, unless they are in a field. */
    private static final Set<Class<?>> LOSSY = Set.of(Byte.class, Short.class, Character.class, Float.class);

    /** What Hessian calls some of them, and primitive types. */
    private static final Set<String> PLAIN_NAMES =
            Set.of("object", "string", "boolean", "byte", "short", "char", "int", "long", "float", "double", "date");

    /** Hessian writes types of java.time as objects of its own. */
    private static final String TIME_PACKAGE = "com.caucho.hessian.io.java8";

    private final Map<String, Class<?>> registered = new HashMap<>();

    RegisteredTypes(Class<?> type, Class<?>... parts) {
        if (LOSSY.contains(type)) {
            throw new IllegalArgumentException("Hessian does not read a " + type.getSimpleName()
                    + " by itself as what it was; use Integer, Double or String");
        }
        register(type);
        for (Class<?> part : parts) {
            register(part);
        }
    }

    private void register(Class<?> type) {
        if (PLAIN.contains(type)) {
            return;
        }
        String problem = problem(type);
        if (problem != null) {
            throw new IllegalArgumentException(type.getName() + " can't be registered for Hessian: " + problem);
        }
        registered.put(type.getName(), type);
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                registered.put(constant.getClass().getName(), type); // one with a body has a class of its own
            }
        }
    }

    private static @Nullable String problem(Class<?> type) {
        if (type.isRecord()) {
            return "Hessian can't read records; write a class, or use JSON";
        }
        if (type.isInterface() || type.isArray() || type.isPrimitive()) {
            return "register the classes of the objects themselves";
        }
        if (isOfJdk(type)) {
            return "it is a class of the JDK whose fields Hessian can't read; keep it as text";
        }
        if (!Serializable.class.isAssignableFrom(type)) {
            return "it does not implement java.io.Serializable";
        }
        return type.isEnum() ? null : problemOfFields(type);
    }

    /** Hessian writes more types of the JDK than it reads, and would notice only when it reads. */
    private static @Nullable String problemOfFields(Class<?> type) {
        for (Class<?> owner = type; owner != null && !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                Class<?> single = single(field.getType());
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && isOfJdk(single)
                        && !PLAIN.contains(single)) {
                    return "its field \"" + field.getName() + "\" is declared as " + single.getName()
                            + ", which Hessian can't read; "
                            + (Map.class.isAssignableFrom(single)
                                    ? "declare it as Map"
                                    : Iterable.class.isAssignableFrom(single)
                                            ? "declare it as List or Set"
                                            : "keep it as text");
                }
            }
        }
        return null;
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private static Class<?> single(Class<?> type) {
        return type.isArray() ? single(type.getComponentType()) : type;
    }

    // ---- when writing

    @Override
    public Serializer getSerializer(Class type) throws HessianProtocolException {
        if (PlainCollections.isOne(type)) {
            return PlainCollections.SERIALIZER;
        }
        require(type);
        return super.getSerializer(type);
    }

    // ---- when reading

    @Override
    public Deserializer getDeserializer(Class type) throws HessianProtocolException {
        require(type);
        return super.getDeserializer(type);
    }

    @Override
    public @Nullable Deserializer getDeserializer(@Nullable String name) throws HessianProtocolException {
        if (name == null || name.isEmpty()) {
            return null; // a list or map of no special type
        }
        Class<?> type = registered.get(name);
        if (type != null) {
            return getDeserializer(type); // and not what another class loader has under this name
        }
        String single = name.replaceFirst("^\\[+", "");
        if (!PLAIN_NAMES.contains(single)
                && !registered.containsKey(single)
                && PLAIN.stream().noneMatch(plain -> plain.getName().equals(single))
                && !single.startsWith(TIME_PACKAGE + ".")) {
            throw refused(name);
        }
        return super.getDeserializer(name);
    }

    private void require(Class<?> type) throws HessianProtocolException {
        Class<?> single = single(type);
        Class<?> known = registered.get(single.getName());
        if (!single.isPrimitive()
                && !PLAIN.contains(single)
                && (known == null || !known.isAssignableFrom(single))
                && !single.getPackageName().equals(TIME_PACKAGE)) {
            throw refused(type.getName());
        }
    }

    private static HessianProtocolException refused(String name) {
        return new HessianProtocolException("type " + name + " is not registered"
                + (name.startsWith("java.")
                        ? ", and can't be, because Hessian can't read it; keep it as text"
                        : "; if it belongs there, name it in HessianCodec.of(...) where this codec is made"));
    }
}
