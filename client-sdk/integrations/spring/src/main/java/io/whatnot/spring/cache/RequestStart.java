package io.whatnot.spring.cache;

import io.whatnot.cache.internal.SourceAge;
import org.jspecify.annotations.Nullable;

/** When the thread's web request began. The persistence context of {@code open-in-view} is no older. */
public final class RequestStart implements AutoCloseable {
    private static final ThreadLocal<@Nullable Long> NANOS = new ThreadLocal<>();

    private final boolean isOutermost = NANOS.get() == null;

    /** Notes the time, until it is closed. */
    public RequestStart() {
        if (isOutermost) {
            NANOS.set(System.nanoTime());
        }
    }

    /** Unknown outside of requests, and in their asynchronous parts. */
    static SourceAge ofThread() {
        Long nanos = NANOS.get();
        return nanos == null ? SpringReason.OPEN_SESSION.asAge() : new SourceAge.Since(nanos);
    }

    @Override
    public void close() {
        if (isOutermost) {
            NANOS.remove();
        }
    }
}
