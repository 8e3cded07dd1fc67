package io.whatnot.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;

/**
 * Where a follower gets a snapshot from. The leader names itself in a URI, which JRaft takes apart at its colons, those of
 * an IPv6 address too. So in that URI the address has other signs instead, until the follower connects.
 */
final class SnapshotSources {
    private SnapshotSources() {}

    /** The leader offers a snapshot. */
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

    /** The node that JRaft means, which may have read its endpoint in such a URI. */
    static String endpoint(Endpoint endpoint) {
        String host = endpoint.getIp();
        return (host.startsWith("[") ? host.replace('-', ':') : host) + ":" + endpoint.getPort();
    }
}
