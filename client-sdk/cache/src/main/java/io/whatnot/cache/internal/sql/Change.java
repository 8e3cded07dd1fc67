package io.whatnot.cache.internal.sql;

/** The ways to change a table, which differ in their cascades. */
public enum Change {
    INSERT,
    UPDATE,
    DELETE,

    /** As by {@code TRUNCATE ... CASCADE}, which follows all foreign keys, whatever their rules. */
    TRUNCATE
}
