package io.whatnot.core.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A private certificate authority in a folder, for trials and tests. It writes certificates
 * as the PEM files that nodes and clients read. Read access to the folder is enough to issue certificates
 * that the cluster accepts.
 */
public final class TrialAuthority {
    private static final String AUTHORITY = "authority";

    /** Not a secret, and protects nothing. A key store must have a password. */
    private static final char[] PASSWORD = "whatnot-trial".toCharArray();

    private final Path folder;
    private final CertifiedKey own;

    private TrialAuthority(Path folder, CertifiedKey own) {
        this.folder = folder;
        this.own = own;
    }

    /**
     * Opens the authority in a folder. Creates the folder and the authority if they do not exist.
     *
     * @throws IOException if they can't be made or read
     */
    public static TrialAuthority in(Path folder) throws IOException {
        Path file = folder.resolve("authority.p12");
        try {
            if (!Files.exists(file)) {
                create(file);
            }
            KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
            List<X509Certificate> chain = List.of((X509Certificate) store.getCertificate(AUTHORITY));
            return new TrialAuthority(folder, new CertifiedKey(chain, (PrivateKey) store.getKey(AUTHORITY, PASSWORD)));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " can't be read: " + e.getMessage(), e);
        }
    }

    private static void create(Path file) throws IOException, GeneralSecurityException {
        CertifiedKey made =
                make("Whatnot trial authority", CertificateMaker.OF_AUTHORITY, 0, Duration.ofDays(3650), null);
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(AUTHORITY, made.key(), PASSWORD, made.chain().toArray(X509Certificate[]::new));
        Files.createDirectories(file.toAbsolutePath().getParent());
        write(file.resolveSibling("ca.pem"), "CERTIFICATE", made.chain().get(0).getEncoded());
        try (OutputStream out = Files.newOutputStream(createEmpty(file, "rw-------"))) {
            store.store(out, PASSWORD);
        }
    }

    /** The authority's own certificate, as PEM: the file that tells nodes and clients whom to trust. */
    public Path certificate() {
        return folder.resolve("ca.pem");
    }

    /**
     * Issues a certificate for nodes of a cluster: {@code NAME.pem} and {@code NAME.key} in the folder.
     *
     * @param hosts the names and addresses under which clients connect to them
     * @throws IOException if it can't be made
     */
    public void issueForNodes(String name, String cluster, List<String> hosts, Duration validity) throws IOException {
        issueForNodes(name, cluster, hosts, 0, validity);
    }

    /**
     * Issues a certificate for nodes that becomes valid in {@code validInDays} days (negative for the past).
     *
     * @throws IOException if it can't be made
     */
    public void issueForNodes(String name, String cluster, List<String> hosts, int validInDays, Duration validity)
            throws IOException {
        issue(name, CertificateMaker.ofNodes(cluster, hosts), validInDays, validity);
    }

    /**
     * The names in a certificate for nodes.
     *
     * @param cluster the name of their cluster
     * @param hosts the names and addresses under which clients connect to them
     */
    public record NodeNames(String cluster, List<String> hosts) {}

    /**
     * Reads the names in a certificate that {@link #issueForNodes} has written.
     *
     * @throws IOException if it can't be read, or is not for nodes
     */
    public NodeNames namesIn(String name) throws IOException {
        Path file = folder.resolve(name + ".pem");
        Collection<List<?>> names;
        try {
            names = PemFile.certificates(file).get(0).getSubjectAlternativeNames();
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " can't be read: " + e.getMessage(), e);
        }
        List<String> all = names == null
                ? List.of()
                : names.stream().map(each -> String.valueOf(each.get(1))).toList();
        String prefix = TlsFiles.nodeName("");
        String uri = all.stream()
                .filter(each -> each.startsWith(prefix))
                .findFirst()
                .orElseThrow(
                        () -> new IOException(file + " is not a certificate for nodes; delete it to get a new one"));
        return new NodeNames(
                uri.substring(prefix.length()),
                all.stream().filter(each -> !each.equals(uri)).toList());
    }

    /**
     * Issues a certificate for a client whose name is its common name: {@code NAME.pem} and {@code NAME.key} in the folder.
     *
     * @throws IOException if it can't be made
     */
    public void issueForClient(String name, Duration validity) throws IOException {
        issueForClient(name, 0, validity);
    }

    /**
     * Issues a client certificate that becomes valid in {@code validInDays} days (negative for the past), to test how
     * nodes handle it.
     *
     * @throws IOException if it can't be made
     */
    public void issueForClient(String name, int validInDays, Duration validity) throws IOException {
        issue(name, CertificateMaker.OF_CLIENT, validInDays, validity);
    }

    private void issue(String name, String extension, int validInDays, Duration validity) throws IOException {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}") || name.equals(AUTHORITY) || name.equals("ca")) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" can't be the name of a certificate here: use 1 to 63 of"
                            + " A-Z a-z 0-9 . _ @ - and start with a letter or digit; \"ca\" and \"authority\" are taken");
        }
        CertifiedKey made = make(name, extension, validInDays, validity, own);
        try {
            write(
                    folder.resolve(name + ".pem"),
                    "CERTIFICATE",
                    made.chain().get(0).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new AssertionError("a parsed certificate has an encoding", e);
        }
        write(folder.resolve(name + ".key"), "PRIVATE KEY", made.key().getEncoded());
    }

    /** It begins an hour early, so that it is valid on a machine whose clock is slightly behind. */
    private static CertifiedKey make(
            String name, String extension, int validInDays, Duration validity, @Nullable CertifiedKey issuer) {
        Instant from = Instant.now().plus(Duration.ofDays(validInDays).minusHours(1));
        return CertificateMaker.create(name, extension, from, from.plus(validity), issuer);
    }

    /** Only the owner may read a key. */
    private static void write(Path file, String kind, byte[] content) throws IOException {
        Files.writeString(
                createEmpty(file, kind.equals("CERTIFICATE") ? "rw-r--r--" : "rw-------"),
                PemFile.block(kind, content));
    }

    private static Path createEmpty(Path file, String rights) throws IOException {
        Files.deleteIfExists(file);
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights)))
                : file;
    }
}
