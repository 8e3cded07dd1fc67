package io.whatnot.hibernate.internal.admission;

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

    public static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError(
                "Whatnot's second-level cache does not support this version of Hibernate; use 6.6 or 7", cause);
    }
}
