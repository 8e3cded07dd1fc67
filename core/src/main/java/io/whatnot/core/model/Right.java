package io.whatnot.core.model;

/** What a user may be allowed to do to a path of a namespace; see {@link Permission}. */
public enum Right {
    /** Read elements, and who holds and waits for locks and pools. */
    READ,
    /** Register elements and write their values; make and resize pools. */
    WRITE,
    /** Delete elements and pools, and set policies by which idle elements are pruned. */
    DELETE,
    /** Lock. */
    LOCK,
    /** Claim slots of a pool. */
    CLAIM,
    /** Be told of changes. */
    WATCH,
    /**
     * End what belongs to others. Who has it for all namespaces and paths is an administrator, and may also change settings,
     * members, users and roles.
     */
    ADMIN
}
