package io.whatnot.core.embedded;

import io.whatnot.core.model.AuditRecord;
import io.whatnot.core.platform.Platform;
import java.io.IOException;
import java.nio.file.Path;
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

    /**
     * Starts an instance of an elastic cluster. When this method returns, the instance answers clients at its endpoint,
     * and looks for its cluster in the background.
     *
     * @param settings as for {@link #start}, with {@code cluster}, and with the instance's own {@code endpoint}
     * @throws IllegalArgumentException if a setting is invalid; the message lists all invalid settings
     * @throws IOException if its addresses can't be used
     */
    default ElasticNode startElastic(
            Map<String, String> settings, Platform platform, @Nullable Consumer<AuditRecord> audit) throws IOException {
        throw new IllegalStateException("the module io.whatnot:whatnot-raft-node on the class path is too old for an"
                + " elastic cluster; use the same version for all modules of Whatnot");
    }

    /** The folder in which an instance makes its files: the setting {@code data}, or the JVM's temporary folder. */
    static Path temporaryFolder(Map<String, String> settings) {
        String data = settings.getOrDefault("data", "").strip();
        return Path.of(data.isEmpty() ? System.getProperty("java.io.tmpdir") : data);
    }
}
