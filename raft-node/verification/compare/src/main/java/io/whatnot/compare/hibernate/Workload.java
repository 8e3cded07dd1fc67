package io.whatnot.compare.hibernate;

/** Tables of a {@link Service}, and the transactions on them. */
interface Workload {
    /** Undoes the growth of the tables. No transaction may run meanwhile. */
    default void trim() {}

    /** Reads all rows in one instance, so that its cache holds them. */
    void readAll(int instance);

    /** Each thread has its own rows to write, so that no writer waits for another, and a stale read can't lose an update. */
    void transaction(int thread, int threads, boolean writes, Reads reads);
}
