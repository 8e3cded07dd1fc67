package io.whatnot.core.state.lock;

import io.whatnot.core.model.Target;

/**
 * A target that is no longer held, or no longer waited for.
 *
 * @param namespace the target's namespace
 * @param target the target; a claim stands for all free slots of its pool
 * @param elsewhere whether requests may have waited indirectly through its owner, which affects other queues
 * @param after only requests that arrived later have waited for it; 0 for a target that was held
 */
public record Freed(String namespace, Target target, boolean elsewhere, long after) {
    /** A target that was held. */
    public Freed(String namespace, Target target, boolean elsewhere) {
        this(namespace, target, elsewhere, 0);
    }
}
