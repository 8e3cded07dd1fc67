package io.whatnot.node.net;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.netty.handler.ssl.SslContextBuilder;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.TlsFiles;
import java.io.IOException;

/**
 * How a node's connections are secured.
 *
 * @param forClients the credentials of the client port
 * @param forNodes the credentials of the port for other nodes
 * @param toNodes the credentials for connecting to another node
 */
public record NodeTransport(ServerCredentials forClients, ServerCredentials forNodes, ChannelCredentials toNodes) {
    /** No security: anyone on the network path can read and change all traffic. */
    public static final NodeTransport PLAIN_TEXT = new NodeTransport(
            InsecureServerCredentials.create(),
            InsecureServerCredentials.create(),
            InsecureChannelCredentials.create());

    /** Creates a TLS transport that accepts only nodes and clients with the secret. */
    public static NodeTransport of(CurrentSecret secret) {
        return new NodeTransport(secret.forPeers(), secret.forPeers(), secret.toNodes());
    }

    /**
     * Creates a TLS transport. Nodes authenticate each other with the cluster's node certificates.
     *
     * @param clientsShow whether clients must present a certificate
     * @throws IOException if a file can't be read
     */
    public static NodeTransport tls(TlsFiles files, String cluster, boolean clientsShow) throws IOException {
        return new NodeTransport(files.forClients(clientsShow), files.forNodes(cluster), files.toNodes(cluster));
    }

    /** Begins the TLS of a port that has these credentials. The caller says whether clients must show a certificate. */
    public static SslContextBuilder serverTls(TlsServerCredentials credentials) {
        return SslContextBuilder.forServer(credentials.getKeyManagers().get(0))
                .trustManager(credentials.getTrustManagers().get(0));
    }
}
