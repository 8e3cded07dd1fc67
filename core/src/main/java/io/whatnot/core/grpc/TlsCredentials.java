package io.whatnot.core.grpc;

import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * What one end of TLS shows, and whom it accepts.
 *
 * @param identity null for a client without a certificate
 * @param isStrict for a server, whether a client must show a certificate; for a client, whether the server's must name its host
 * @param recheckMillis how often open connections ask the trust manager again, and close if it refuses; 0 for never
 */
public record TlsCredentials(
        @Nullable X509ExtendedKeyManager identity,
        X509ExtendedTrustManager trust,
        boolean isStrict,
        long recheckMillis) {
    /** For a port that itself decides which requests need a certificate. */
    public TlsCredentials withOptionalCertificate() {
        return new TlsCredentials(identity, trust, false, recheckMillis);
    }
}
