package io.whatnot.spring.cache;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.serializer.support.SerializationDelegate;

/** How a cache keeps a value: the object itself, or its serialized form, of which each reader gets a copy. */
final class ValueCopier {
    private static final ClassValue<Boolean> IS_ENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass(); // Hibernate's proxies are subclasses
            return Arrays.stream(type.getAnnotations())
                            .anyMatch(it -> it.annotationType().getName().equals("jakarta.persistence.Entity"))
                    || (parent != null && get(parent));
        }
    };

    private final String cache;

    /** Null unless it keeps copies. */
    private final @Nullable SerializationDelegate serialization;

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** @param classes the application's loader, or null to keep the objects themselves */
    ValueCopier(String cache, @Nullable ClassLoader classes) {
        this.cache = cache;
        this.serialization = classes == null ? null : new SerializationDelegate(classes);
    }

    /** @throws IllegalArgumentException if it keeps copies, and the value can't be serialized */
    ValueWrapper wrap(@Nullable Object value) {
        if (value == null) {
            return new SimpleValueWrapper(null);
        }
        if (serialization != null) {
            return copying(value, serialization);
        }
        Object first = firstIn(value);
        if (first != null && IS_ENTITY.get(first.getClass()) && !hasWarned.getAndSet(true)) {
            Adapter.LOG.warn(
                    "the cache \"{}\" hands out the entity {} itself, so a caller that changes it changes what all"
                            + " others read, even if that is never saved. Cache immutable values, or set"
                            + " whatnot.cache.defaults.store-by-copy=true",
                    cache,
                    first.getClass().getName());
        }
        return new SimpleValueWrapper(value);
    }

    /** Looks only into the JDK's containers, because another one might load its elements. */
    private static @Nullable Object firstIn(Object value) {
        if (!value.getClass().getName().startsWith("java.util.")) {
            return value;
        }
        if (value instanceof Optional<?> optional) {
            return optional.orElse(null);
        }
        Object elements = value instanceof Map<?, ?> map ? map.values() : value;
        if (elements instanceof Iterable<?> iterable) {
            var iterator = iterable.iterator();
            return iterator.hasNext() ? iterator.next() : null;
        }
        return value;
    }

    private ValueWrapper copying(Object value, SerializationDelegate by) {
        byte[] bytes;
        try {
            bytes = by.serializeToByteArray(value);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the cache \"" + cache + "\" stores by copy, but a "
                            + value.getClass().getName()
                            + " can't be serialized (" + e.getMessage() + "). Make it and its fields Serializable, or"
                            + " turn store-by-copy off for this cache",
                    e);
        }
        return () -> {
            try {
                return by.deserialize(new ByteArrayInputStream(bytes));
            } catch (IOException e) {
                throw new IllegalStateException("a copy in the cache \"" + cache + "\" can't be read", e);
            }
        };
    }
}
