package io.whatnot.core.wire;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Accepts the certificates of some authorities, which can change. */
final class AuthorityTrust extends X509ExtendedTrustManager {
    private final Supplier<X509ExtendedTrustManager> authorities;
    private final @Nullable String cluster;

    /** @param cluster the cluster whose nodes alone are accepted; null for anybody */
    AuthorityTrust(Supplier<X509ExtendedTrustManager> authorities, @Nullable String cluster) {
        this.authorities = authorities;
        this.cluster = cluster;
    }

    /** @param file null for the authorities that the JDK trusts */
    static X509ExtendedTrustManager read(@Nullable Path file) throws IOException {
        try {
            KeyStore store = null;
            if (file != null) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (X509Certificate authority : PemFile.certificates(file)) {
                    store.setCertificateEntry("authority-" + store.size(), authority);
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    (file == null ? "the JDK's certificates of authorities" : "the certificates in " + file)
                            + " can't be used: " + e.getMessage(),
                    e);
        }
    }

    private void requireNode(X509Certificate shown) throws CertificateException {
        if (cluster != null && !TlsFiles.isNode(shown, cluster)) {
            throw new CertificateException("the certificate of " + shown.getSubjectX500Principal()
                    + " is not one of a node of cluster \"" + cluster
                    + "\": its subject alternative names lack the URI "
                    + TlsFiles.nodeName(cluster) + "; it has " + TlsFiles.alternativeNames(shown));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.get().checkClientTrusted(chain, authType);
        requireNode(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.get().checkClientTrusted(chain, authType, socket);
        requireNode(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        authorities.get().checkClientTrusted(chain, authType, engine);
        requireNode(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.get().checkServerTrusted(chain, authType);
        requireNode(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.get().checkServerTrusted(chain, authType, socket);
        requireNode(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        authorities.get().checkServerTrusted(chain, authType, engine);
        requireNode(chain[0]);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
