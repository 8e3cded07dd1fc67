package io.whatnot.client;

/** Options for a new semaphore pool. */
public enum PoolOption {
    /** The pool also serves all paths below that have no nearer pool. */
    PREFIX,
    /**
     * The pool replaces an existing one. The old claims end. Waiting claims wait for the new pool, except those that want more
     * slots than it has.
     */
    PURGE,
    /** The pool is created only if the parent of its path is an element, else NO_SUCH_ELEMENT. Needs feature level 16. */
    IF_PARENT_EXISTS
}
