package io.whatnot.cache;

import org.jspecify.annotations.Nullable;

/**
 * What the current thread is doing for any cache.
 *
 * @param writer the owner of the update in whose action the thread is; null outside of updates
 * @param isLoading whether it is in a loader
 */
record Caller(@Nullable String writer, boolean isLoading) {
    private static final Caller IDLE = new Caller(null, false);
    private static final ThreadLocal<@Nullable Caller> CURRENT = new ThreadLocal<>();

    static Caller current() {
        Caller caller = CURRENT.get();
        return caller == null ? IDLE : caller;
    }

    /** Makes this the state of the current thread. */
    void enter() {
        if (equals(IDLE)) {
            CURRENT.remove();
        } else {
            CURRENT.set(this);
        }
    }
}
