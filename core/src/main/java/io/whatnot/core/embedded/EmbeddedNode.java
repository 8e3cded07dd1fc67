package io.whatnot.core.embedded;

import io.whatnot.core.engine.Engine;
import java.util.List;

/** A node that runs in this process. */
public interface EmbeddedNode extends AutoCloseable {
    /** Where clients reach the nodes of its cluster, as far as it knows them; itself first. */
    List<String> endpoints();

    /** What serves clients in this process without a connection. They count as on the node's machine, so they may administer a cluster without access control. */
    Engine engine();

    /** Hands leadership over if it is here, and stops. Blocks for up to a few seconds. */
    @Override
    void close();
}
