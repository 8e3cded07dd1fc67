package io.whatnot.spring.cache;

import io.whatnot.cache.internal.SourceAge;
import org.jspecify.annotations.Nullable;

/** Sees the reads of one cache on their threads, and can object to them. It lets caches follow their tables. */
public interface ReadGuard {
    ReadGuard NONE = new ReadGuard() {};

    /** Judges one load. */
    @FunctionalInterface
    interface Load {
        /** How old the data is that the load has seen so far; null if it is no older than the miss. */
        @Nullable
        SourceAge age();
    }

    /** Whether the thread may have the value that the cache has found. */
    default boolean admitsHit() {
        return true;
    }

    default Load beginLoad() {
        return () -> null;
    }
}
