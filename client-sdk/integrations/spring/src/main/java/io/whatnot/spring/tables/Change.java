package io.whatnot.spring.tables;

/** The ways to change a table, which differ in their cascades. */
enum Change {
    INSERT,
    UPDATE,
    DELETE,

    /** As by {@code TRUNCATE ... CASCADE}, which follows all foreign keys, whatever their rules. */
    TRUNCATE
}
