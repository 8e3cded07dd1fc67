package io.whatnot.cache.internal;

import java.util.Locale;

/** Why a load was not stored. Enums implement it, so the number of reasons is bounded. */
public interface Reason {
    String name();

    /** Completes the sentence "It is not cached, because ...". If the reason is avoidable, the remedy follows. */
    String text();

    /** Whether the application can remove it. */
    boolean isAvoidable();

    /** Its name in meters and in the actuator's endpoint. */
    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
