package io.whatnot.node.raft.base;

/** Handles an error after which the node can't continue. */
public interface FatalError {
    /** Stops the node; called by any thread, perhaps more than once, and does not wait. */
    void stop(String why);
}
