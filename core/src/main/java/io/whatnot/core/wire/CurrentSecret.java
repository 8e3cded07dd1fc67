package io.whatnot.core.wire;

import io.whatnot.core.grpc.TlsCredentials;
import org.jspecify.annotations.Nullable;

/** The credentials of a {@link ClusterSecret}. They accept its certificates, and perhaps those of a list. */
public final class CurrentSecret {
    /** A key that has left the list loses its open connections within this time. */
    private static final long RECHECK_MILLIS = 5_000;

    private final OwnCertificate identity;
    private final SecretTrust trust;
    private final long recheckMillis;

    public CurrentSecret(ClusterSecret secret) {
        this(secret, null);
    }

    public CurrentSecret(ClusterSecret secret, @Nullable ListedKeys others) {
        this.identity = new OwnCertificate(secret.own());
        this.trust = new SecretTrust(secret.cluster(), secret.certificates(), others);
        this.recheckMillis = others == null ? 0 : RECHECK_MILLIS;
    }

    /** The credentials of both ports of a node. They refuse a peer without the secret. */
    public TlsCredentials forPeers() {
        return new TlsCredentials(identity, trust, true, recheckMillis);
    }

    /** The credentials for connections to nodes with the secret, whatever their host. */
    public TlsCredentials toNodes() {
        return new TlsCredentials(identity, trust, false, recheckMillis);
    }
}
