package io.whatnot.core.wire;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts exactly the certificates of a {@link ClusterSecret} and of a list, from any host. The handshake proves that the peer
 * has the key.
 */
final class SecretTrust extends X509ExtendedTrustManager {
    private static final int FINGERPRINT_BYTES = 4;

    private final String cluster;
    private final List<X509Certificate> accepted;
    private final @Nullable ListedKeys others;

    SecretTrust(String cluster, List<X509Certificate> accepted, @Nullable ListedKeys others) {
        this.cluster = cluster;
        this.accepted = accepted;
        this.others = others;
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

    /**
     * The peer learns by the kind of the alert whether the refusal is final. The JDK and BoringSSL send an alert about the certificate
     * for this checked exception, and a general one for an unchecked exception.
     */
    private void requireListed(X509Certificate shown, ListedKeys list, boolean isServer) throws CertificateException {
        ListedKeys.Verdict verdict = list.verdictOn(Base64.getEncoder().encodeToString(shown.getEncoded()));
        if (verdict == ListedKeys.Verdict.LISTED) {
            return;
        }
        String name = "its certificate " + fingerprint(shown);
        boolean isOfThisCluster = TlsFiles.isNode(shown, cluster);
        if (verdict == ListedKeys.Verdict.UNKNOWN) {
            String text = name + " is new, and this instance looks for it among its peers";
            if (isServer) {
                throw new WrongSecretException(text, isOfThisCluster);
            }
            throw new IllegalStateException(text);
        }
        WrongSecretException refusal = new WrongSecretException(
                name + " is not listed among this instance's peers. It uses another database or directory, or a "
                        + ClusterSecret.VARIABLE + " that is not listed there",
                isOfThisCluster);
        refusal.initCause(new CertPathValidatorException(
                "not listed", null, null, -1, CertPathValidatorException.BasicReason.REVOKED));
        throw refusal;
    }

    /** @param isServer whether the chain is that of a server */
    private void check(X509Certificate[] chain, boolean isServer) throws CertificateException {
        X509Certificate shown = chain[0];
        if (!accepted.contains(shown) && others != null) {
            requireListed(shown, others, isServer);
        } else if (!accepted.contains(shown)) {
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
        check(chain, false);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, false);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, false);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain, true);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, true);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, true);
    }

    /** None, so that a peer with another secret shows its certificate, and the error can name it. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
