package io.whatnot.core.wire;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts exactly the certificates of a {@link ClusterSecret}, from any host. They name the cluster, and the handshake
 * proves that the peer has the key.
 */
class SecretTrust extends X509ExtendedTrustManager {
    private static final int FINGERPRINT_BYTES = 4;

    private final String cluster;
    private final Supplier<List<X509Certificate>> current;

    SecretTrust(String cluster, Supplier<List<X509Certificate>> current) {
        this.cluster = cluster;
        this.current = current;
    }

    /** The start of the SHA-256 fingerprint. It tells secrets apart, and reveals nothing: each handshake shows the certificate. */
    static String fingerprint(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.of().formatHex(digest, 0, FINGERPRINT_BYTES);
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java has SHA-256, and a parsed certificate has an encoding", e);
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        X509Certificate shown = chain[0];
        List<X509Certificate> accepted = current.get();
        if (!accepted.contains(shown)) {
            boolean isOfThisCluster = TlsFiles.isNode(shown, cluster);
            throw new WrongSecretException(
                    "it has " + (isOfThisCluster ? "another secret" : "no secret of cluster \"" + cluster + "\"")
                            + " (its certificate is " + fingerprint(shown) + ", and the secret of this process accepts "
                            + accepted.stream().map(SecretTrust::fingerprint).collect(Collectors.joining(" and "))
                            + "). Give all instances and clients the same " + ClusterSecret.VARIABLE,
                    isOfThisCluster);
        }
        Optional<String> outdated = CertificateDates.problem("its " + ClusterSecret.VARIABLE, shown, Instant.now());
        if (outdated.isPresent()) {
            throw new WrongSecretException(outdated.get(), true);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    /** None, so that a peer with another secret shows its certificate, and the error can name it. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
