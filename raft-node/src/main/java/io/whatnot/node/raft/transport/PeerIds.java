package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import io.whatnot.core.wire.Endpoints;

/** Creates JRaft's identifiers for nodes. */
public final class PeerIds {
    private PeerIds() {}

    /** Returns the peer id for a Raft endpoint, {@code host:port}. */
    public static PeerId of(String endpoint) {
        return new PeerId(Endpoints.host(endpoint), Endpoints.port(endpoint));
    }
}
