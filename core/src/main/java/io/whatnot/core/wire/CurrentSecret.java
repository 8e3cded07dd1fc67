package io.whatnot.core.wire;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/**
 * The credentials of a {@link ClusterSecret} that can be replaced while they are in use. So a process can open its ports
 * with a secret of its own, and take that of its cluster when it has read it.
 */
public final class CurrentSecret {
    private final ClusterSecret first;
    private final AdvancedTlsX509KeyManager identity = new AdvancedTlsX509KeyManager();
    private volatile List<X509Certificate> accepted = List.of();

    public CurrentSecret(ClusterSecret first) {
        this.first = first;
        replace(first);
    }

    /** Open connections stay. The first secret is still accepted, because the process may be connecting to itself. */
    public synchronized void replace(ClusterSecret next) {
        accepted = Stream.concat(next.certificates().stream(), first.certificates().stream())
                .distinct()
                .toList();
        next.showBy(identity);
    }

    /** The credentials of both ports of a node. They refuse a peer without the secret. */
    public ServerCredentials forPeers() {
        return TlsServerCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(new SecretTrust(first.cluster(), () -> accepted))
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** The credentials for connections to nodes with the secret, whatever their host. */
    public ChannelCredentials toNodes() {
        return TlsChannelCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(new SecretTrust(first.cluster(), () -> accepted))
                .build();
    }
}
