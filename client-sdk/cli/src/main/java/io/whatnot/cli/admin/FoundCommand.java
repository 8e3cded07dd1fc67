package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.NamespaceManager;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Gives an elastic instance an operator's word instead of the platform's proof. */
@Command(
        name = "found",
        mixinStandardHelpOptions = true,
        description = {
            "Tells an elastic instance that no instance runs which it can't reach. It then founds the cluster, or"
                    + " goes on without a majority; the last changes may be lost.",
            "Asks one instance: the first endpoint of --connect, at one of its addresses. Needs no leader."
        })
public final class FoundCommand extends ConnectedCommand {
    /** The instance first asks all others, and some may not answer. */
    private static final Duration WAIT = Duration.ofSeconds(60);

    @Option(
            names = "--accept-two-clusters",
            description = "Required. If instances run that this one can't reach, there can be two clusters, and two"
                    + " holders of a lock.")
    private boolean accepted;

    @Override
    public Integer call() throws InterruptedException {
        if (!accepted) {
            throw new IllegalArgumentException("if instances still run that this one can't reach, founding makes a"
                    + " second cluster, and both grant the same locks. Make sure that all such instances have ended,"
                    + " and add --accept-two-clusters");
        }
        try (NamespaceManager manager = connection().openHere(connection().hasTimeout() ? Duration.ZERO : WAIT)) {
            out().println(manager.admin().foundAcceptingTwoClusters());
        }
        return 0;
    }
}
