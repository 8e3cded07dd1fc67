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

    private volatile boolean isProvisional;

    public CurrentSecret(ClusterSecret first) {
        this.first = first;
        replace(first);
    }

    /** Begins with a secret that no other process has. */
    public static CurrentSecret provisional(ClusterSecret own) {
        CurrentSecret secret = new CurrentSecret(own);
        secret.isProvisional = true;
        return secret;
    }

    /** Whether these are the credentials of a provisional secret that is not replaced yet, so that all peers must fail. */
    public static boolean isProvisional(ServerCredentials credentials) {
        return credentials instanceof TlsServerCredentials tls
                && tls.getTrustManagers() != null
                && tls.getTrustManagers().get(0) instanceof Trust trust
                && trust.isProvisional();
    }

    private final class Trust extends SecretTrust {
        Trust() {
            super(first.cluster(), () -> accepted);
        }

        boolean isProvisional() {
            return isProvisional;
        }
    }

    /** Open connections stay. The first secret is still accepted, because the process may be connecting to itself. */
    public synchronized void replace(ClusterSecret next) {
        accepted = Stream.concat(next.certificates().stream(), first.certificates().stream())
                .distinct()
                .toList();
        next.showBy(identity);
        isProvisional = false;
    }

    /** The credentials of both ports of a node. They refuse a peer without the secret. */
    public ServerCredentials forPeers() {
        return TlsServerCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(new Trust())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** The credentials for connections to nodes with the secret, whatever their host. */
    public ChannelCredentials toNodes() {
        return TlsChannelCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(new Trust())
                .build();
    }
}
