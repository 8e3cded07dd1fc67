package io.whatnot.node.net;

import io.whatnot.core.grpc.TlsContext;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.wire.CurrentSecret;
import io.whatnot.core.wire.TlsFiles;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a node's connections are secured. Null means plain text.
 *
 * @param forClients the credentials of the client port
 * @param forNodes the credentials of the port for other nodes
 * @param toNodes the credentials for connecting to another node
 */
public record NodeTransport(
        @Nullable TlsCredentials forClients,
        @Nullable TlsCredentials forNodes,
        @Nullable TlsCredentials toNodes) {
    /** No security: anyone on the network path can read and change all traffic. */
    public static final NodeTransport PLAIN_TEXT = new NodeTransport(null, null, null);

    /** Creates a TLS transport that accepts only nodes and clients with the secret. */
    public static NodeTransport of(CurrentSecret secret) {
        return new NodeTransport(secret.forPeers(), secret.forPeers(), secret.toNodes());
    }

    /**
     * Creates a TLS transport. Nodes authenticate each other with the cluster's node certificates.
     *
     * @param clientsShow whether clients must present a certificate
     */
    public static NodeTransport tls(TlsFiles files, String cluster, boolean clientsShow) {
        return new NodeTransport(files.forClients(clientsShow), files.forNodes(cluster), files.toNodes(cluster));
    }

    /** The TLS of a port with health checks, which need no certificate. It demands a required one for its other requests. */
    public static @Nullable TlsContext withHealthChecks(@Nullable TlsCredentials credentials, String... protocols)
            throws IOException {
        return TlsContext.ofServer(
                credentials == null ? null : credentials.withOptionalCertificate(), List.of(protocols));
    }
}
