package io.whatnot.node.faults.clients;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.whatnot.client.Credentials;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Tls;
import io.whatnot.core.grpc.TlsCredentials;
import io.whatnot.core.testing.Wires;
import io.whatnot.core.wire.GrpcWire;
import io.whatnot.core.wire.TlsFiles;
import io.whatnot.core.wire.TrialAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The certificates of a run with TLS and access control: of the nodes, of the administrator who does all workloads but W9, and
 * of one more user for each client.
 */
public record Certificates(boolean secure) implements AutoCloseable {
    private static final String PROPERTY = "faults.certificates";
    private static final String ADMINISTRATOR = "admin";
    private static final Duration VALID = Duration.ofDays(2);

    /**
     * Makes all of them, and has this process and those that it starts use them, until {@link #close}.
     *
     * @param secure false for none: the run is without TLS and access control
     */
    public static Certificates use(boolean secure, Path folder, List<String> hosts, int clients) throws IOException {
        if (secure) {
            make(folder, hosts, clients);
            System.setProperty(PROPERTY, folder.toString());
        }
        return new Certificates(secure);
    }

    private static void make(Path folder, List<String> hosts, int clients) throws IOException {
        TrialAuthority authority = TrialAuthority.in(folder);
        authority.issueForNodes("node", Client.CLUSTER, hosts, VALID);
        authority.issueForClient(ADMINISTRATOR, VALID);
        TokenIssuer.issue(folder, ADMINISTRATOR, VALID);
        for (int client = 1; client <= clients; client++) {
            authority.issueForClient(user("c" + client), VALID);
        }
    }

    public String summary() {
        return secure ? "with TLS and access control" : "in plain text, without access control";
    }

    /** The user whose rights a client has come and go; all lives of the client share him. */
    static String user(String client) {
        return "worker-" + client.replaceFirst("-.*", "");
    }

    /** What a node is started with; nothing if there are none. */
    public static List<String> ofNode() {
        return areUsed() ? settings("node") : List.of();
    }

    /** The same for a node of another cluster, with a certificate of the same authority. */
    public static List<String> ofStranger(String cluster) throws IOException {
        if (!areUsed() || cluster.equals(Client.CLUSTER)) {
            return ofNode();
        }
        if (!Files.exists(folder().resolve(cluster + ".pem"))) {
            TrialAuthority authority = TrialAuthority.in(folder());
            authority.issueForNodes(cluster, cluster, authority.namesIn("node").hosts(), VALID);
        }
        return settings(cluster);
    }

    private static List<String> settings(String certificate) {
        Path folder = folder();
        return List.of(
                "--tls.certificate=" + folder.resolve(certificate + ".pem"),
                "--tls.key=" + folder.resolve(certificate + ".key"),
                "--tls.authorities=" + folder.resolve("ca.pem"),
                "--access.administrators=" + ADMINISTRATOR,
                "--access.jwtKeys=" + folder.resolve(TokenIssuer.KEYS),
                "--access.jwtIssuer=" + TokenIssuer.NAME,
                "--access.jwtAudience=" + Client.CLUSTER);
    }

    /** Where the certificates and tokens are, if they are used. */
    static Path folder() {
        return Path.of(System.getProperty(PROPERTY));
    }

    /** What a client's process is started with, so that it finds them; nothing if there are none. */
    static List<String> ofClient() {
        return areUsed() ? List.of("-D" + PROPERTY + "=" + System.getProperty(PROPERTY)) : List.of();
    }

    /** A way to the nodes for whoever looks at them as other nodes do. */
    public static GrpcWire wire() {
        TlsCredentials credentials = null;
        if (areUsed()) {
            Path folder = Path.of(System.getProperty(PROPERTY));
            try (TlsFiles files =
                    new TlsFiles(folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("ca.pem"))) {
                credentials = files.toNodes(Client.CLUSTER);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Wires.with(credentials);
    }

    /** How the administrator's clients of etcd's API connect. */
    public static ChannelCredentials ofEtcdClient() throws IOException {
        if (!areUsed()) {
            return InsecureChannelCredentials.create();
        }
        return TlsChannelCredentials.newBuilder()
                .trustManager(folder().resolve("ca.pem").toFile())
                .keyManager(
                        folder().resolve(ADMINISTRATOR + ".pem").toFile(),
                        folder().resolve(ADMINISTRATOR + ".key").toFile())
                .build();
    }

    /** Whether this process is to use certificates. */
    static boolean areUsed() {
        return !System.getProperty(PROPERTY, "").isEmpty();
    }

    @Override
    public void close() {
        System.clearProperty(PROPERTY);
    }

    /** A client of the administrator, if there are users; else of nobody. */
    public static NamespaceManager.Builder client() {
        return client(ADMINISTRATOR);
    }

    /** A client of the administrator that shows tokens instead of a certificate, if there are users. */
    static NamespaceManager.Builder client(TokenSupplier tokens) {
        NamespaceManager.Builder builder = NamespaceManager.builder();
        return areUsed()
                ? builder.tls(Tls.trusting(folder().resolve("ca.pem"))).credentials(Credentials.token(tokens))
                : builder;
    }

    /** A client of that user. */
    static NamespaceManager.Builder client(String user) {
        NamespaceManager.Builder builder = NamespaceManager.builder();
        if (!areUsed()) {
            return builder;
        }
        Path folder = Path.of(System.getProperty(PROPERTY));
        return builder.tls(Tls.trusting(folder.resolve("ca.pem"))
                .showing(folder.resolve(user + ".pem"), folder.resolve(user + ".key")));
    }
}
