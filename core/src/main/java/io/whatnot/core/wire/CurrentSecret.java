package io.whatnot.core.wire;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import org.jspecify.annotations.Nullable;

/** The credentials of a {@link ClusterSecret}. They accept its certificates, and perhaps those of a list. */
public final class CurrentSecret {
    private final AdvancedTlsX509KeyManager identity = new AdvancedTlsX509KeyManager();
    private final SecretTrust trust;

    public CurrentSecret(ClusterSecret secret) {
        this(secret, null);
    }

    public CurrentSecret(ClusterSecret secret, @Nullable ListedKeys others) {
        this.trust = new SecretTrust(secret.cluster(), secret.certificates(), others);
        secret.showBy(identity);
    }

    /** Whether these credentials have a list. The first handshake with a peer may then fail in a healthy cluster. */
    public static boolean hasList(ServerCredentials credentials) {
        return credentials instanceof TlsServerCredentials tls
                && tls.getTrustManagers() != null
                && tls.getTrustManagers().get(0) instanceof SecretTrust trust
                && trust.hasList();
    }

    /** The credentials of both ports of a node. They refuse a peer without the secret. */
    public ServerCredentials forPeers() {
        return TlsServerCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(trust)
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** The credentials for connections to nodes with the secret, whatever their host. */
    public ChannelCredentials toNodes() {
        return TlsChannelCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(trust)
                .build();
    }
}
