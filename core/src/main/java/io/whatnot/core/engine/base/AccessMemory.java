package io.whatnot.core.engine.base;

import io.whatnot.core.state.access.Access;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of users and roles, kept outside the replicated state. It preserves the users when a majority of the
 * nodes lose their state.
 */
public interface AccessMemory {
    /** The newest list that this node has seen, also before its start; null if there is none. */
    @Nullable
    UserList remembered();

    /** The first administrators, from the node's settings. They are used only if no voter remembers a list. */
    UserList first();

    /**
     * Remembers the users and roles of a revision, unless a newer list is known: a node that catches up passes through
     * old states. Must not block.
     */
    void changed(Access access, long revision);

    /** Runs an action on any thread, once the changes so far are on disk, or their write has failed. Must not block. */
    void afterWriting(Runnable action);
}
