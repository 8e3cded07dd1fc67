package io.whatnot.database;

/** The places in a write at which a test holds it. */
enum Step {
    /** The row is changed, and the transaction has not begun to commit. */
    CHANGED,
    /** The cache has allowed the commit. */
    CHECKED,
    /** The database has committed, and nothing is evicted. */
    COMMITTED,
    /** The eviction is sent, and has not arrived. */
    EVICTING
}
