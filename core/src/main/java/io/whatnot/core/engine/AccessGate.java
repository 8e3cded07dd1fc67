package io.whatnot.core.engine;

import io.whatnot.core.state.State;
import org.jspecify.annotations.Nullable;

/** Keeps everybody out of a node whose settings ask for access control, until that has begun: before, the state knows no users. */
public final class AccessGate {
    private volatile @Nullable AccessMemory memory;

    /** From now on the cluster is to have access control. */
    void require(AccessMemory remembered) {
        memory = remembered;
    }

    /** What access control is to begin with; null if this node's settings don't ask for it. */
    public @Nullable AccessMemory memory() {
        return memory;
    }

    /** Whether nobody is to be served yet. */
    public boolean isClosed(State state) {
        return memory != null && !state.access().isOn();
    }
}
