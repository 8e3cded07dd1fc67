package io.whatnot.hibernate.internal;

import io.whatnot.cache.internal.SecondLevelCache;
import org.jspecify.annotations.Nullable;

/** The framework around a session factory. The starter passes one as the setting {@link CacheOptions#HOST}. */
public interface Host {
    Host NONE = new Host() {};

    /** Until then the cache stores nothing, and asks for the namespace only when a session uses it. */
    default boolean hasStarted() {
        return true;
    }

    /** The same in all versions and instances of this persistence unit; empty if it is not known. */
    default String application() {
        return "";
    }

    /** That of the current thread, for a {@link io.whatnot.cache.internal.TenantKey}. */
    default @Nullable Object tenant() {
        return null;
    }

    /** Shows the application's other statements to the cache. Returns what ends that. */
    default Runnable showStatementsTo(SecondLevelCache cache) {
        return () -> {};
    }
}
