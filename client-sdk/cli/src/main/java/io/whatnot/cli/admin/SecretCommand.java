package io.whatnot.cli.admin;

import io.whatnot.core.input.Inputs;
import io.whatnot.core.wire.ClusterSecret;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a new secret, or the next value of a rotation. Standard output has only the value. */
@Command(
        name = "secret",
        mixinStandardHelpOptions = true,
        description = {
            "Prints a new secret for TLS between nodes or elastic instances, and their clients. Put it into the variable"
                    + " WHATNOT_SECRET of all of them. Needs no cluster.",
            "Everybody who has the secret is an administrator of the cluster."
        })
public final class SecretCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Parameters(
            paramLabel = "CLUSTER",
            description = "The cluster's name, as the nodes have it; servers have \"whatnot\" by default.")
    private String cluster = "";

    @Option(
            names = "--after",
            paramLabel = "FILE",
            description = "To replace a secret without a stop: prints the value that follows the one in this file, or"
                    + " in standard input for -. There are three steps; give each value to all instances and clients"
                    + " before the next.")
    private @Nullable Path after;

    @Override
    public Integer call() throws IOException {
        ClusterSecret secret =
                after == null ? ClusterSecret.create(cluster) : read(after).next();
        PrintWriter out = spec.commandLine().getOut();
        out.print(secret.text());
        out.flush();
        if (after != null) {
            spec.commandLine().getErr().println(advice(secret.step()));
        }
        return 0;
    }

    private ClusterSecret read(Path file) throws IOException {
        boolean isPiped = file.toString().equals("-");
        String name = isPiped ? Inputs.STANDARD_INPUT : file.toString();
        byte[] bytes = isPiped
                ? Inputs.bytes(System.in, name, ClusterSecret.CHARACTERS_MAX)
                : Inputs.bytes(file, ClusterSecret.CHARACTERS_MAX);
        return ClusterSecret.parse(new String(bytes, StandardCharsets.ISO_8859_1), "the secret in " + name)
                .requireCluster(cluster);
    }

    private static String advice(int step) {
        return "Step " + step + " of " + ClusterSecret.STEPS + ": give this value to all instances and clients. "
                + (step < ClusterSecret.STEPS
                        ? "When all run with it, pass it to --after for the next step."
                        : "When all run with it, the old secret is useless.");
    }
}
