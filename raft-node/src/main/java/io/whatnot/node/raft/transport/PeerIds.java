package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import io.whatnot.core.wire.Endpoints;

/** JRaft's name for a node. */
public final class PeerIds {
    private PeerIds() {}

    /** Of the node that the others reach there, {@code host:port}. */
    public static PeerId of(String endpoint) {
        return new PeerId(Endpoints.host(endpoint), Endpoints.port(endpoint));
    }
}
