package io.whatnot.node.net;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.whatnot.core.wire.TlsFiles;
import java.io.IOException;

/**
 * How a node's connections are secured.
 *
 * @param forClients what its port for clients shows
 * @param forNodes what its port for other nodes shows
 * @param toNodes what it shows when it connects to another node
 */
public record NodeTransport(ServerCredentials forClients, ServerCredentials forNodes, ChannelCredentials toNodes) {
    /** Not at all: whoever is on the way can read and change everything. */
    public static final NodeTransport PLAIN_TEXT = new NodeTransport(
            InsecureServerCredentials.create(),
            InsecureServerCredentials.create(),
            InsecureChannelCredentials.create());

    /**
     * By TLS. Nodes show each other certificates of the cluster's nodes.
     *
     * @param clientsShow whether clients have to show a certificate
     * @throws IOException if a file can't be read
     */
    public static NodeTransport tls(TlsFiles files, String cluster, boolean clientsShow) throws IOException {
        return new NodeTransport(files.forClients(clientsShow), files.forNodes(cluster), files.toNodes(cluster));
    }
}
