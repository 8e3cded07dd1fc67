package io.whatnot.client.internal.peers;

import io.whatnot.core.input.Secrets;
import io.whatnot.core.wire.PemFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The files that the kubelet gives a pod. It replaces them while the pod runs, so each call reads them again. */
final class ServiceAccount {
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");

    private final Path folder;

    /** Kept while the authorities stay the same, so that TLS sessions are resumed. */
    private volatile @Nullable Trust trust;

    private record Trust(List<X509Certificate> authorities, SSLSocketFactory sockets) {}

    ServiceAccount(Path folder) {
        this.folder = folder;
    }

    Path folder() {
        return folder;
    }

    String token() throws SetupException {
        String token = line("token");
        if (!TOKEN.matcher(token).matches()) {
            throw unreadable(new IOException(folder.resolve("token") + " has characters that no token has"));
        }
        return token;
    }

    String namespace() throws SetupException {
        try {
            return KubernetesOptions.checkedName("the text of " + folder.resolve("namespace"), line("namespace"));
        } catch (IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    /** The {@code name} and {@code uid} of the pod that the token was issued for. Other tokens have neither. */
    Json podOfToken() throws SetupException {
        String[] parts = token().split("\\.", -1);
        if (parts.length != 3) {
            return Json.MISSING;
        }
        try {
            return Json.read(new ByteArrayInputStream(Base64.getUrlDecoder().decode(parts[1])), name -> true)
                    .at("kubernetes.io", "pod");
        } catch (IOException | IllegalArgumentException e) {
            return Json.MISSING; // not a JSON web token
        }
    }

    /** Sockets that trust only the authorities in {@code ca.crt}. */
    SSLSocketFactory sockets() throws SetupException {
        try {
            List<X509Certificate> authorities = PemFile.certificates(folder.resolve("ca.crt"));
            Trust current = trust;
            if (current == null || !current.authorities().equals(authorities)) {
                current = new Trust(authorities, socketsTrusting(authorities));
                trust = current;
            }
            return current.sockets();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    private static SSLSocketFactory socketsTrusting(List<X509Certificate> authorities)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    private String line(String file) throws SetupException {
        try {
            return Secrets.read(folder.resolve(file));
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(e);
        }
    }

    private static SetupException unreadable(Exception cause) {
        return new SetupException(
                "Can't read the pod's service account: " + cause.getMessage()
                        + ". Set automountServiceAccountToken: true in the pod, or name the account's folder in "
                        + KubernetesOptions.ACCOUNT,
                cause);
    }
}
