package io.whatnot.client;

/** How new the result of a read must be. */
public enum Consistency {
    /** The latest state, at some moment between the call and its answer. Costs an extra round trip between the nodes. */
    LINEARIZABLE,
    /** At least as new as everything that this client has read or written. Usually as fast as {@link #NODE}. */
    SESSION,
    /** The state of the node that answers, which may be old. */
    NODE
}
