package io.whatnot.hibernate.internal.admission;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the getters that only some versions of Hibernate have, or whose classes or types differ between the versions. */
public final class Getters {
    private static final ClassValue<Map<String, Optional<Method>>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Method>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /** For the path of a hit. Java compiles the calls of one that is a constant like plain ones. */
    public record Getter(MethodHandle handle) {
        /** Its result is null if this version has no such method. */
        public static Getter of(Class<?> type, String name) {
            MethodType general = MethodType.genericMethodType(1);
            try {
                return new Getter(MethodHandles.publicLookup()
                        .unreflect(type.getMethod(name))
                        .asType(general));
            } catch (NoSuchMethodException e) {
                return new Getter(MethodHandles.empty(general));
            } catch (IllegalAccessException e) {
                throw unsupported(e);
            }
        }

        public @Nullable Object get(Object target) {
            try {
                return handle.invokeExact(target);
            } catch (Throwable e) {
                throw new IllegalStateException("A getter of " + target.getClass() + " has failed", e);
            }
        }
    }

    private Getters() {}

    /** Null also if this version has no such method. */
    public static @Nullable Object ifPresent(Object target, String name) {
        Map<String, Optional<Method>> known = METHODS.get(target.getClass());
        Optional<Method> found = known.get(name);
        if (found == null) {
            found = Stream.of(target.getClass().getMethods())
                    .filter(method -> method.getName().equals(name)
                            && method.getParameterCount() == 0
                            && method.trySetAccessible())
                    .findAny();
            known.put(name, found);
        }
        try {
            return found.isEmpty() ? null : found.get().invoke(target);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    /** Reads a field that Hibernate has no getter for. */
    public static Object field(Object target, String name) {
        try {
            Field field = target.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(target);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    public static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError(
                "Whatnot's second-level cache does not support this version of Hibernate; use 6.6 or 7", cause);
    }
}
