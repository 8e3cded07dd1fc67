package io.whatnot.core.engine;

import io.whatnot.core.state.State;
import org.jspecify.annotations.Nullable;

/**
 * Refuses all clients until access control has started, if this node's settings enable it. Before that, the state has
 * no users.
 */
public final class AccessGate {
    private volatile @Nullable AccessMemory memory;

    /** Requires access control for the cluster from now on. */
    void require(AccessMemory remembered) {
        memory = remembered;
    }

    /** The source of the initial users and roles; null if this node's settings do not enable access control. */
    public @Nullable AccessMemory memory() {
        return memory;
    }

    /** Whether clients must be refused because access control is required but has not started. */
    public boolean isClosed(State state) {
        return memory != null && !state.access().isOn();
    }
}
