package io.whatnot.core.engine;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.state.access.Access;

/**
 * What a node with access control keeps of users and roles beside the replicated state. The state may be lost with the memory of a
 * majority; nobody wants to lose the users with it.
 */
public interface AccessMemory {
    /** What access control is to begin with, if this node leads when it does: what it remembers, or what its settings say. */
    ClusterCommand.BeginAccess beginning();

    /** Users or roles were changed. Called where entries are applied: must not block. */
    void changed(Access access);
}
