package io.whatnot.core.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A private certificate authority in a folder, for trials and tests. It issues certificates with the JDK's {@code keytool}, and
 * writes them as the PEM files that nodes and clients read. Read access to the folder is enough to issue certificates
 * that the cluster accepts.
 */
public final class TrialAuthority {
    private static final String AUTHORITY = "authority";
    /** Backdates certificates by an hour, so that they are valid on a machine whose clock is slightly behind. */
    private static final String NOW = "-1H";

    /** Not a secret, and protects nothing. A key store must have a password. */
    private static final String PASSWORD = "whatnot-trial";

    private static final Base64.Encoder PEM = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private final Path folder;
    private final Path store;

    private TrialAuthority(Path folder) {
        this.folder = folder;
        this.store = folder.resolve("authority.p12");
    }

    /**
     * Opens the authority in a folder. Creates the folder and the authority if they do not exist.
     *
     * @throws IOException if they can't be made or read
     */
    public static TrialAuthority in(Path folder) throws IOException {
        TrialAuthority authority = new TrialAuthority(folder);
        if (!Files.exists(authority.store)) {
            Files.createDirectories(folder);
            authority.generate(
                    AUTHORITY,
                    "CN=Whatnot trial authority",
                    NOW,
                    Duration.ofDays(3650),
                    List.of(),
                    "bc:critical=ca:true");
            if (Files.getFileStore(folder).supportsFileAttributeView("posix")) {
                Files.setPosixFilePermissions(authority.store, PosixFilePermissions.fromString("rw-------"));
            }
            authority.write(folder.resolve("ca.pem"), "CERTIFICATE", authority.certificate(AUTHORITY));
        }
        return authority;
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
        issue(name, namesOfNodes(cluster, hosts), NOW, validity);
    }

    /**
     * Issues a certificate for nodes that becomes valid in {@code validInDays} days (negative for the past).
     *
     * @throws IOException if it can't be made
     */
    public void issueForNodes(String name, String cluster, List<String> hosts, int validInDays, Duration validity)
            throws IOException {
        issue(name, namesOfNodes(cluster, hosts), inDays(validInDays), validity);
    }

    private static String namesOfNodes(String cluster, List<String> hosts) {
        String names = hosts.stream()
                .map(host -> (host.matches("[0-9.]+|.*:.*") ? "ip:" : "dns:") + host)
                .collect(Collectors.joining(","));
        return "san=" + names + ",uri:" + TlsFiles.nodeName(cluster);
    }

    private static String inDays(int days) {
        return String.format(Locale.ROOT, "%+dd", days);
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
        issue(name, "eku=clientAuth", NOW, validity);
    }

    /**
     * Issues a client certificate that becomes valid in {@code validInDays} days (negative for the past), to test how
     * nodes handle it.
     *
     * @throws IOException if it can't be made
     */
    public void issueForClient(String name, int validInDays, Duration validity) throws IOException {
        issue(name, "eku=clientAuth", inDays(validInDays), validity);
    }

    private void issue(String name, String extension, String start, Duration validity) throws IOException {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}") || name.equals(AUTHORITY) || name.equals("ca")) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" can't be the name of a certificate here: use 1 to 63 of"
                            + " A-Z a-z 0-9 . _ @ - and start with a letter or digit; \"ca\" and \"authority\" are taken");
        }
        if (has(name)) {
            keytool(List.of("-delete", "-alias", name));
        }
        generate(name, "CN=" + name, start, validity, List.of("-signer", AUTHORITY), extension);
        write(folder.resolve(name + ".pem"), "CERTIFICATE", certificate(name));
        write(folder.resolve(name + ".key"), "PRIVATE KEY", key(name));
    }

    private void generate(
            String alias, String subject, String start, Duration validity, List<String> signer, String extension)
            throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-genkeypair", "-alias", alias, "-keyalg", "EC", "-groupname", "secp256r1", "-dname", subject));
        arguments.addAll(signer);
        arguments.addAll(List.of("-startdate", start, "-validity", String.valueOf(Math.max(1, validity.toDays()))));
        arguments.addAll(List.of("-ext", extension));
        keytool(arguments);
    }

    private void keytool(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.add("-J-XX:TieredStopAtLevel=1"); // it ends before Java's second compiler has paid for its time
        command.addAll(arguments);
        command.addAll(List.of("-keystore", store.toString(), "-storetype", "PKCS12", "-storepass", PASSWORD));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("keytool could not make a certificate: " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while keytool made a certificate", e);
        }
    }

    private KeyStore read() throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    private boolean has(String alias) throws IOException {
        try {
            return read().containsAlias(alias);
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " can't be read: " + e.getMessage(), e);
        }
    }

    private byte[] certificate(String alias) throws IOException {
        try {
            Certificate certificate = read().getCertificate(alias);
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " can't be read: " + e.getMessage(), e);
        }
    }

    private byte[] key(String alias) throws IOException {
        try {
            Key key = read().getKey(alias, PASSWORD.toCharArray());
            return key.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " can't be read: " + e.getMessage(), e);
        }
    }

    /** Only the owner may read a key. */
    private void write(Path file, String kind, byte[] content) throws IOException {
        Files.deleteIfExists(file);
        if (Files.getFileStore(folder).supportsFileAttributeView("posix")) {
            String rights = kind.equals("CERTIFICATE") ? "rw-r--r--" : "rw-------";
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights)));
        }
        Files.writeString(
                file,
                "-----BEGIN " + kind + "-----\n" + PEM.encodeToString(content) + "\n-----END " + kind + "-----\n",
                StandardCharsets.US_ASCII);
    }
}
