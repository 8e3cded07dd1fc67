package io.whatnot.cli.etcd;

import io.whatnot.client.Credentials;
import io.whatnot.client.Tls;
import io.whatnot.core.wire.CertifiedKey;
import io.whatnot.core.wire.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * How to reach one of the two stores.
 *
 * @param urls of its members
 * @param tls for URLs with https
 */
public record Side(
        Role role, List<URI> urls, Tls tls, @Nullable Credentials credentials) {
    /** The words and options with which messages speak of a side. */
    public enum Role {
        SOURCE("the source", "--from", "--from-ca, --from-cert and --from-key", "--from-user and --from-password-file"),
        TARGET("the target", "--to", "--tls-ca, --tls-cert and --tls-key", "--user and --password-file");

        final String title;
        final String urlOption;
        final String tlsOptions;
        final String loginOptions;

        Role(String title, String urlOption, String tlsOptions, String loginOptions) {
            this.title = title;
            this.urlOption = urlOption;
            this.tlsOptions = tlsOptions;
            this.loginOptions = loginOptions;
        }
    }

    /**
     * Checks the options of a side.
     *
     * @param urls separated by commas. HOST:PORT alone means https if the side has files for TLS, and else http
     * @throws IllegalArgumentException if a URL is wrong, or would ignore the files for TLS
     */
    public static Side of(Role role, String urls, @Nullable Tls tls, @Nullable Credentials credentials) {
        List<URI> parsed = new ArrayList<>();
        for (String url : urls.split(",", -1)) {
            parsed.add(parse(role, url.strip(), tls != null));
        }
        Side side = new Side(role, List.copyOf(parsed), tls == null ? Tls.trustingSystem() : tls, credentials);
        if (side.hasPlainText() && tls != null) {
            throw new IllegalArgumentException(role.urlOption + " has a URL with http, but " + role.title
                    + " has files for TLS (" + role.tlsOptions + "). Write https, or leave them out");
        }
        if (side.hasPlainText() && credentials != null && role == Role.TARGET) {
            throw new IllegalArgumentException(
                    "--user and --token-file need https in --to: Whatnot takes passwords and tokens only over TLS");
        }
        return side;
    }

    private static URI parse(Role role, String text, boolean hasTls) {
        if (text.contains("@")) { // not quoted, because it may have a password
            throw new IllegalArgumentException(
                    role.urlOption + " has a URL with a user in it. Use " + role.loginOptions + " instead");
        }
        String rule = role.urlOption + " has \"" + text
                + "\", but takes URLs such as http://10.0.0.5:2379, separated by commas";
        try {
            String whole = text.contains("://") ? text : (hasTls ? "https://" : "http://") + text;
            URI url = new URI(whole.replaceFirst("/$", ""));
            if (!List.of("http", "https").contains(url.getScheme())
                    || url.getHost() == null
                    || url.getPort() > 65535
                    || !url.getRawPath().isEmpty()
                    || url.getRawQuery() != null
                    || url.getRawFragment() != null) {
                throw new IllegalArgumentException(rule);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(rule, e);
        }
    }

    private boolean hasPlainText() {
        return urls.stream().anyMatch(url -> url.getScheme().equals("http"));
    }

    /** Reads the files for TLS. */
    SSLSocketFactory sockets() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity().getKeyManagers(), trust().getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("the files of " + role.tlsOptions + " can't be used: " + e.getMessage(), e);
        }
    }

    private KeyManagerFactory identity() throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyStore store = emptyStore();
        Path certificate = tls.certificate();
        Path key = tls.key();
        if (certificate != null && key != null) {
            CertifiedKey own = CertifiedKey.read(certificate, key);
            store.setKeyEntry("own", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, noPassword);
        return managers;
    }

    private TrustManagerFactory trust() throws IOException, GeneralSecurityException {
        KeyStore store = null; // the JDK's authorities
        Path authorities = tls.authorities();
        if (authorities != null) {
            store = emptyStore();
            for (X509Certificate authority : PemFile.certificates(authorities)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        return managers;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }
}
