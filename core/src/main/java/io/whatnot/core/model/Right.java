package io.whatnot.core.model;

/** What a user may be allowed to do to a path of a namespace; see {@link Permission}. */
public enum Right {
    /** Read elements, and list the holders and waiting requests of locks and pools. */
    READ,
    /** Register elements and write their values; make and resize pools. */
    WRITE,
    /** Delete elements and pools, and set policies by which idle elements are pruned. */
    DELETE,
    /** Acquire locks. */
    LOCK,
    /** Claim slots of a pool. */
    CLAIM,
    /** Watch for changes. */
    WATCH,
    /**
     * End the resources of other clients. A user with this right on all namespaces and paths is an administrator, and
     * may also change settings, members, users and roles.
     */
    ADMIN
}
