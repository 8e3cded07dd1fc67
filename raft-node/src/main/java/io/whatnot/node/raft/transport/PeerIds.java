package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import io.whatnot.core.wire.Endpoints;

/**
 * Creates JRaft's identifiers from the names that members have in a configuration. A name is the Raft endpoint, {@code
 * host:port}. An elastic member adds its number, {@code host:port:number}. {@link PeerId#toString} returns the name.
 */
public final class PeerIds {
    private PeerIds() {}

    public static PeerId of(String name) {
        int last = name.lastIndexOf(':');
        boolean hasNumber = name.indexOf(':', name.indexOf(']') + 1) < last;
        String endpoint = hasNumber ? name.substring(0, last) : name;
        return new PeerId(
                Endpoints.host(endpoint),
                Endpoints.port(endpoint),
                hasNumber ? Integer.parseInt(name.substring(last + 1)) : 0);
    }
}
