package io.whatnot.core.model;

/** Whether a client keeps a lease between its uses, and gives it up when another owner needs it. */
public enum Caching {
    /** An ordinary lease, or a waiting request. */
    NONE,
    /** The client may use the lease at any time, and may not be using it now. */
    CACHED,
    /** Another owner needs the lease, and its client has not responded yet. */
    RECALLED
}
