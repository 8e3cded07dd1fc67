package io.whatnot.core.engine;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.state.access.Access;

/**
 * A node's copy of users and roles, kept outside the replicated state. It preserves the users when a majority of the
 * nodes lose their state.
 */
public interface AccessMemory {
    /** The command with which this node, as leader, starts access control; built from its copy or its settings. */
    ClusterCommand.BeginAccess beginning();

    /** Called on the apply thread when users or roles have changed. Must not block. */
    void changed(Access access);
}
