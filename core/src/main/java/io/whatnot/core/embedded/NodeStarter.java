package io.whatnot.core.embedded;

import io.whatnot.core.model.AuditRecord;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts nodes in this process. The module raft-node provides one; {@link java.util.ServiceLoader} finds it on the class path. */
public interface NodeStarter {
    /**
     * Starts a node. It takes part in its cluster from when this returns, and serves clients at its endpoint.
     *
     * @param settings those of a node's configuration file, by their names there; lists as in a flag
     * @param audit told who does what, if the cluster has access control; null for nobody. May block, and then misses what is more than the
     *     node keeps for it, which it is told
     * @param fatal told why, if the node can't go on by itself; it is then to be closed
     * @throws IllegalArgumentException if a setting is wrong; the message names all that are
     * @throws IOException if its folder or its addresses can't be used
     */
    EmbeddedNode start(Map<String, String> settings, @Nullable Consumer<AuditRecord> audit, Consumer<String> fatal)
            throws IOException;
}
