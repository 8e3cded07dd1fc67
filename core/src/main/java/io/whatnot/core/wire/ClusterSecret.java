package io.whatnot.core.wire;

import io.whatnot.core.grpc.TlsCredentials;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * All that the instances and clients of a cluster need for TLS: a key with a self-signed certificate that names the
 * cluster. A process shows the certificate of the first key, and accepts all certificates of its secret. There is more
 * than one only during a {@linkplain #next rotation}. Only {@link #text} reveals a key.
 */
public final class ClusterSecret {
    /** The environment variable that has the secret. */
    public static final String VARIABLE = "WHATNOT_SECRET";

    /** The user of those who have the secret and show no other credentials, in a cluster with access control. */
    public static final String USER = VARIABLE;

    /** The longest text of a secret. */
    public static final int CHARACTERS_MAX = 64 << 10;

    /** The number of steps of a rotation. */
    public static final int STEPS = 3;

    private static final Duration BACKDATED = Duration.ofDays(1);
    private static final Duration VALID = Duration.ofDays(50 * 365);

    private final String cluster;
    private final SecretText content;
    private final X509Certificate own;

    private ClusterSecret(String cluster, SecretText content, X509Certificate own) {
        this.cluster = cluster;
        this.content = content;
        this.own = own;
    }

    /**
     * Makes a new secret. It is valid for 50 years, and from a day ago, for clocks that are behind.
     *
     * @throws IllegalArgumentException if no cluster can have that name
     */
    public static ClusterSecret create(String cluster) {
        Instant now = Instant.now();
        return create(cluster, now.minus(BACKDATED), now.plus(VALID));
    }

    static ClusterSecret create(String cluster, Instant from, Instant until) {
        // The host name is for TLS libraries that can't do without one.
        CertifiedKey made = CertificateMaker.create(
                cluster, CertificateMaker.ofNodes(cluster, List.of("whatnot")), from, until, null);
        return new ClusterSecret(
                cluster,
                new SecretText(List.of(made.key()), made.chain()),
                made.chain().get(0));
    }

    /**
     * Reads the value of {@link #VARIABLE}, in any of the forms that {@link SecretText} accepts.
     *
     * @throws IllegalArgumentException if it is no secret, or is not valid now; the message does not quote it
     */
    public static ClusterSecret parse(String text) {
        return parse(text, "the secret (" + VARIABLE + ")");
    }

    /** The same for a text that errors call {@code name}. */
    public static ClusterSecret parse(String text, String name) {
        SecretText content = SecretText.parse(text, name);
        content.keys().forEach(key -> certificateOf(key, content, name));
        X509Certificate own = certificateOf(content.keys().get(0), content, name);
        String cluster = clusterOf(own, name);
        for (X509Certificate other : content.certificates()) {
            if (!TlsFiles.isNode(other, cluster)) {
                throw SecretText.wrong(
                        name, "mixes the clusters \"" + cluster + "\" and \"" + clusterOf(other, name) + "\"");
            }
        }
        Instant now = Instant.now();
        boolean hasExpired = now.isAfter(own.getNotAfter().toInstant());
        if (hasExpired || now.isBefore(own.getNotBefore().toInstant())) {
            throw new IllegalArgumentException(name + (hasExpired ? " has expired" : " is not valid yet")
                    + ": it is valid " + validity(own) + ", and this machine's clock shows " + now
                    + ". Set the clock, or make a new secret: whatnot secret " + cluster);
        }
        return new ClusterSecret(cluster, content, own);
    }

    /** The name of the cluster that the secret is for. */
    public String cluster() {
        return cluster;
    }

    /**
     * Returns this secret.
     *
     * @throws IllegalArgumentException if it is for another cluster
     */
    public ClusterSecret requireCluster(String name) {
        if (!cluster.equals(name)) {
            throw new IllegalArgumentException("the secret (" + VARIABLE + ") is for the cluster \"" + cluster
                    + "\", but this cluster is named \"" + name + "\". Correct the name, or use the secret of \""
                    + name + "\"; a new cluster gets one from: whatnot secret " + name);
        }
        return this;
    }

    /** The credentials of both ports of a node. They refuse a peer without the secret. */
    public TlsCredentials forPeers() {
        return new CurrentSecret(this).forPeers();
    }

    /** The credentials for connections to nodes with the secret, whatever their host. */
    public TlsCredentials toNodes() {
        return new CurrentSecret(this).toNodes();
    }

    /** When the certificate that this process shows expires, in milliseconds since 1970. */
    public long expiresMillis() {
        return own.getNotAfter().toInstant().toEpochMilli();
    }

    /**
     * The next value of a rotation. Processes with this value and with the next one accept each other.
     *
     * <ol>
     *   <li>A new key and certificate follow the old ones: processes show the old certificate, and accept both.
     *   <li>The old key is gone: processes show the new certificate, and accept both.
     *   <li>The old certificate is gone.
     * </ol>
     */
    public ClusterSecret next() {
        List<PrivateKey> keys = content.keys();
        if (keys.size() > 1) {
            SecretText later = new SecretText(keys.subList(1, keys.size()), content.certificates());
            return new ClusterSecret(cluster, later, certificateOf(keys.get(1), content, VARIABLE));
        }
        if (content.certificates().size() > 1) {
            return new ClusterSecret(cluster, new SecretText(keys, List.of(own)), own);
        }
        ClusterSecret fresh = create(cluster);
        List<PrivateKey> both = List.of(keys.get(0), fresh.content.keys().get(0));
        return new ClusterSecret(cluster, new SecretText(both, List.of(own, fresh.own)), own);
    }

    /** The step of a rotation that this value is; a new secret is like the last. */
    public int step() {
        if (content.keys().size() > 1) {
            return 1;
        }
        return content.certificates().size() > 1 ? 2 : STEPS;
    }

    /** The secret as PEM, with its keys. */
    public String text() {
        return content.pem();
    }

    /** The certificate that this process shows, as PEM. It is public. */
    public String certificate() {
        return new SecretText(List.of(), List.of(own)).pem();
    }

    /** Hides the keys. */
    @Override
    public String toString() {
        return "the secret " + SecretTrust.fingerprint(own) + " of cluster \"" + cluster + "\"";
    }

    static String validity(X509Certificate certificate) {
        return "from " + certificate.getNotBefore().toInstant() + " until "
                + certificate.getNotAfter().toInstant();
    }

    List<X509Certificate> certificates() {
        return content.certificates();
    }

    CertifiedKey own() {
        return new CertifiedKey(List.of(own), content.keys().get(0));
    }

    private static X509Certificate certificateOf(PrivateKey key, SecretText content, String name) {
        try {
            for (X509Certificate certificate : content.certificates()) {
                if (new CertifiedKey(List.of(certificate), key).fits(certificate)) {
                    return certificate;
                }
            }
        } catch (GeneralSecurityException e) {
            throw SecretText.wrong(name, "has a key that Java can't sign with");
        }
        throw SecretText.wrong(name, "has a key that does not belong to any of its certificates");
    }

    private static String clusterOf(X509Certificate certificate, String name) {
        String prefix = TlsFiles.nodeName("");
        Collection<List<?>> names;
        try {
            names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (GeneralSecurityException e) {
            names = List.of();
        }
        return names.stream()
                .map(each -> String.valueOf(each.get(1)))
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .findFirst()
                .orElseThrow(() -> SecretText.wrong(name, "has a certificate that names no cluster"));
    }
}
