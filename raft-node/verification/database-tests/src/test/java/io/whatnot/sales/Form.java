package io.whatnot.sales;

import java.util.EnumSet;
import java.util.Set;

/** The ways to lock a product. */
enum Form {
    CALL,
    CACHED_CALL,
    ACQUIRE,
    TRY_THEN_ACQUIRE,
    /** An {@code @Async} method does the work and closes the lease, and nobody waits for it. */
    HANDED,
    LOCK,
    CACHED_LOCK,
    REGISTRY,
    ANNOTATION,
    /** The method also has {@code @Transactional}. */
    BOTH_ANNOTATIONS,
    CLAIM,
    SEMAPHORE;

    /** Permits exclude no locks, so one product has only these forms. */
    boolean takesPermit() {
        return this == CLAIM || this == SEMAPHORE;
    }

    static Set<Form> usable(boolean needsToken) {
        return needsToken
                ? EnumSet.complementOf(EnumSet.of(LOCK, CACHED_LOCK, REGISTRY, SEMAPHORE))
                : EnumSet.allOf(Form.class);
    }
}
