package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;

/**
 * Escapes IPv6 addresses in snapshot URIs. The leader sends its address in a URI, which JRaft splits at every colon. So
 * the colons of an IPv6 address are replaced by hyphens, and restored when the follower connects.
 */
final class SnapshotSources {
    private SnapshotSources() {}

    /** Escapes the address in the leader's request to install a snapshot. */
    static InstallSnapshotRequest withoutColons(InstallSnapshotRequest request) {
        String uri = request.getUri();
        int end = uri.indexOf(']');
        if (end < 0) {
            return request;
        }
        int begin = uri.indexOf('[');
        return request.toBuilder()
                .setUri(uri.substring(0, begin) + uri.substring(begin, end).replace(':', '-') + uri.substring(end))
                .build();
    }

    /** Converts a JRaft endpoint to {@code host:port}, and restores the colons if it came from an escaped URI. */
    static String endpoint(Endpoint endpoint) {
        String host = endpoint.getIp();
        return (host.startsWith("[") ? host.replace('-', ':') : host) + ":" + endpoint.getPort();
    }
}
