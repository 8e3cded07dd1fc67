package io.whatnot.compare.clients;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.IntToLongFunction;

/** One instance's part of a cache that all instances invalidate. */
public record SharedCache(IntToLongFunction get, IntConsumer invalidate) {
    /** Makes the instances of one system. */
    @FunctionalInterface
    public interface Factory {
        SharedCache open(int instance, IntToLongFunction loader) throws Exception;
    }

    /** For a system that does not call the loader itself. */
    static SharedCache aside(
            Map<Integer, Long> cache,
            IntToLongFunction loader,
            BiConsumer<Integer, Long> store,
            IntConsumer invalidate) {
        return new SharedCache(
                key -> {
                    Long value = cache.get(key);
                    if (value == null) {
                        value = loader.applyAsLong(key);
                        store.accept(key, value);
                    }
                    return value;
                },
                invalidate);
    }
}
