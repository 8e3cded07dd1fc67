package io.whatnot.client.internal.peers;

import io.whatnot.client.Peers;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Peers whose instances list themselves. Each instance opens a directory of its own. */
public interface SelfListedPeers extends Peers {
    /**
     * Returns the platform of one instance. It lists nothing until it is used.
     *
     * @param own the key of this instance; null if its user has set a secret or certificates, or wants no TLS
     * @param peerPort 0 for the port after that of the endpoint
     */
    RowDirectory open(String cluster, String endpoint, int peerPort, @Nullable ClusterSecret own, PeersContext context)
            throws IOException;

    @Override
    default List<String> endpoints() {
        throw new IllegalStateException(
                "Peers.jdbc(...) and Peers.directory(...) can't be wrapped, because they need the cluster's name. Pass them to Whatnot as they are");
    }
}
