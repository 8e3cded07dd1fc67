package io.whatnot.node.cluster;

import io.whatnot.core.wire.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;

/** Gives a browser a client certificate. Chromium reads it from the NSS database in its home folder, which the JDK can write. */
final class BrowserCertificates {
    /** Headless Chromium can't ask the user for a certificate. This preference selects the first one, for one origin. */
    private static final String SELECTION = "profile.content_settings.exceptions.auto_select_certificate";

    private BrowserCertificates() {}

    /**
     * Starts a browser that shows a certificate to a node. A JVM can do this only once, because it opens only one NSS database.
     *
     * @param origin the address of a running node's console
     * @param home a new folder
     */
    static Browser startShowing(Path certificate, Path key, String origin, Path home)
            throws IOException, GeneralSecurityException {
        Path database = Files.createDirectories(home.resolve(".pki/nssdb"));
        Map<String, String> environment = Map.of("HOME", home.toString());
        Map<String, Object> preferences =
                Map.of(SELECTION, Map.of(origin + ",*", Map.of("setting", Map.of("filters", List.of(Map.of())))));
        // The JDK can't initialize the database. Chromium does, when a server asks for a certificate.
        try (Browser first = Browser.start(environment, preferences)) {
            first.open(origin + "/livez");
        }
        Provider nss = Security.getProvider("SunPKCS11").configure("""
                --name = browser
                nssSecmodDirectory = "sql:%s"
                nssDbMode = readWrite
                nssModule = keystore
                """.formatted(database));
        KeyStore store = KeyStore.getInstance("PKCS11", nss);
        store.load(null, new char[0]);
        store.setKeyEntry(
                "client",
                PemFile.key(key),
                null,
                PemFile.certificates(certificate).toArray(Certificate[]::new));
        return Browser.start(environment, preferences);
    }
}
