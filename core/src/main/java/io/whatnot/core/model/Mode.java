package io.whatnot.core.model;

/** The lock mode, which determines the owners that a lock excludes. */
public enum Mode {
    /** Excludes every other owner. */
    EXCLUSIVE,
    /** Excludes owners that request {@link #EXCLUSIVE}. */
    SHARED;

    /** Whether the modes conflict for two owners with overlapping targets: at least one is EXCLUSIVE. */
    public boolean conflictsWith(Mode other) {
        return this == EXCLUSIVE || other == EXCLUSIVE;
    }

    /** Whether holding this mode gives everything that {@code other} gives. */
    public boolean covers(Mode other) {
        return this == EXCLUSIVE || other == SHARED;
    }
}
