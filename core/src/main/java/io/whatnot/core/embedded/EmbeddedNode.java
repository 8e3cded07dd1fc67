package io.whatnot.core.embedded;

import io.whatnot.core.engine.Engine;
import java.util.List;

/** A node that runs in this process. */
public interface EmbeddedNode extends AutoCloseable {
    /** The client endpoints of the cluster members that this node knows, starting with its own. */
    List<String> endpoints();

    /**
     * The engine that serves in-process clients without a connection. These clients count as local, so they may
     * administer a cluster that has no access control.
     */
    Engine engine();

    /** Transfers leadership if this node is the leader, and stops the node. Blocks for up to a few seconds. */
    @Override
    void close();
}
