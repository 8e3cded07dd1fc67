package io.whatnot.cli.admin;

import io.whatnot.core.wire.TrialAuthority;
import io.whatnot.core.wire.TrialAuthority.NodeNames;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes certificates for a trial. */
@Command(
        name = "certs",
        mixinStandardHelpOptions = true,
        description = {
            "Creates certificates for tests of TLS: a private authority (ca.pem), a certificate for"
                    + " all nodes (node.pem, node.key), and one for each client (NAME.pem, NAME.key). Needs a"
                    + " JDK, but no cluster.",
            "Run it again to add clients; this keeps the authority and the certificate of the nodes.",
            "Keep the folder secret: everybody who has it can create" + " certificates that the cluster accepts."
        })
public final class CertsCommand implements Callable<Integer> {
    private static final String NODE = "node";
    private static final NodeNames DEFAULTS =
            new NodeNames("whatnot", List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1"));

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(names = "--folder", paramLabel = "FOLDER", description = "The folder for the files; default: certs.")
    private Path folder = Path.of("certs");

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "The cluster's name, as in the configuration of its nodes; default: whatnot.")
    private @Nullable String cluster;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "A host name or address of a node, as clients use it. You can repeat this option."
                    + " Default: localhost, 127.0.0.1 and ::1.")
    private @Nullable List<String> hosts;

    @Option(
            names = "--renew",
            description = "Replaces the certificate of the nodes. The new one is for the same cluster and hosts,"
                    + " unless you give --cluster or --host.")
    private boolean renew;

    @Option(
            names = "--days",
            paramLabel = "DAYS",
            description = "The number of days for which the certificates are valid; default: 365.")
    private int days = 365;

    @Parameters(paramLabel = "CLIENT", description = "The names of clients.", arity = "0..*")
    private List<String> clients = List.of();

    @Override
    public Integer call() throws IOException {
        if (days < 1) {
            throw new IllegalArgumentException("--days is " + days + ", but must be at least 1");
        }
        if (clients.stream().anyMatch(NODE::equalsIgnoreCase)) {
            throw new IllegalArgumentException(
                    "a client can't be named \"node\": node.pem is the certificate of the nodes");
        }
        PrintWriter out = spec.commandLine().getOut();
        TrialAuthority authority = TrialAuthority.in(folder);
        boolean issued = issueForNodes(authority);
        out.println("Nodes:   " + folder.resolve("node.pem") + ", " + folder.resolve("node.key")
                + (issued ? "" : " (unchanged)"));
        for (String client : clients) {
            authority.issueForClient(client, Duration.ofDays(days));
            out.println("Client:  " + folder.resolve(client + ".pem") + ", " + folder.resolve(client + ".key"));
        }
        out.println("Trusted: " + authority.certificate());
        return 0;
    }

    /** Returns false if it keeps the existing certificate, which running nodes may use. */
    private boolean issueForNodes(TrialAuthority authority) throws IOException {
        Path file = folder.resolve("node.pem");
        boolean exists = Files.exists(file);
        NodeNames old = exists ? authority.namesIn(NODE) : DEFAULTS;
        NodeNames wanted =
                new NodeNames(cluster == null ? old.cluster() : cluster, hosts == null ? old.hosts() : hosts);
        if (renew || !exists) {
            authority.issueForNodes(NODE, wanted.cluster(), wanted.hosts(), Duration.ofDays(days));
            return true;
        }
        if (!wanted.equals(old)) {
            throw new IllegalArgumentException(
                    file + " already exists, for cluster \"" + old.cluster() + "\" at " + String.join(", ", old.hosts())
                            + "; add --renew to replace it, or leave out --cluster and --host");
        }
        return false;
    }
}
