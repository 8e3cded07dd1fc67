package io.whatnot.spring.cache;

import org.jspecify.annotations.Nullable;

/** When the thread's web request began. The persistence context of {@code open-in-view} is no older. Each request uses this class, so it needs nothing of the optional caches. */
public final class RequestStart implements AutoCloseable {
    private static final ThreadLocal<@Nullable Long> NANOS = new ThreadLocal<>();

    private final boolean isOutermost = NANOS.get() == null;

    /** Notes the time, until it is closed. */
    public RequestStart() {
        if (isOutermost) {
            NANOS.set(System.nanoTime());
        }
    }

    /** Null outside of requests, and in their asynchronous parts. */
    static @Nullable Long nanos() {
        return NANOS.get();
    }

    @Override
    public void close() {
        if (isOutermost) {
            NANOS.remove();
        }
    }
}
