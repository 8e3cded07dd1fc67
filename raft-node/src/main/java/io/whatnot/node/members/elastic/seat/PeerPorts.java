package io.whatnot.node.members.elastic.seat;

import io.whatnot.core.wire.Endpoints;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The instances whose port for other instances does not follow that of their endpoint. Raft's configurations name the next port all the
 * same, and connections to it are redirected. For any thread.
 */
public final class PeerPorts {
    private static final int INSTANCES_MAX = 4_096;

    /** By the endpoint that Raft uses. The one that was set last is at the end. */
    private final Map<String, Integer> ports = new LinkedHashMap<>();

    private volatile boolean isEmpty = true;

    /** Any number that is no port stands for the next one. */
    public synchronized void set(String endpoint, int port) {
        String named = MemberNames.raftEndpoint(endpoint);
        ports.remove(named);
        if (port > 0 && port <= 65_535) {
            ports.put(named, port);
        }
        if (ports.size() > INSTANCES_MAX) {
            ports.remove(ports.keySet().iterator().next());
        }
        isEmpty = ports.isEmpty();
    }

    /** Returns 0 for the next port. */
    public int of(String endpoint) {
        return portFor(MemberNames.raftEndpoint(endpoint));
    }

    /** Where to connect for this endpoint of a configuration. */
    String redirect(String named) {
        int port = isEmpty ? 0 : portFor(named);
        return port == 0 ? named : Endpoints.host(named) + ":" + port;
    }

    private synchronized int portFor(String named) {
        return ports.getOrDefault(named, 0);
    }
}
