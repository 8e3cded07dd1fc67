package io.whatnot.client;

/** Options for a new semaphore pool. */
public enum PoolOption {
    /** The pool also serves all paths below that have no nearer pool. */
    PREFIX,
    /**
     * The pool replaces an existing one. The old claims end. Waiting claims wait for the new pool, except those that want more
     * slots than it has.
     */
    PURGE
}
