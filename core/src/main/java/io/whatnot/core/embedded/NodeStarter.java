package io.whatnot.core.embedded;

import io.whatnot.core.model.AuditRecord;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts nodes in this process. The module raft-node provides one; {@link java.util.ServiceLoader} finds it on the class path. */
public interface NodeStarter {
    /**
     * Starts a node. When this method returns, the node takes part in its cluster and serves clients at its endpoint.
     *
     * @param settings the settings, named as in a node's configuration file; lists use the command-line flag format
     * @param audit receives audit records if the cluster has access control; may be null. It may block. If the node's
     *     buffer then overflows, the node drops records and reports the loss to it
     * @param fatal receives the reason if the node fails and can't recover; the caller must then close the node
     * @throws IllegalArgumentException if a setting is invalid; the message lists all invalid settings
     * @throws IOException if its folder or its addresses can't be used
     */
    EmbeddedNode start(Map<String, String> settings, @Nullable Consumer<AuditRecord> audit, Consumer<String> fatal)
            throws IOException;
}
