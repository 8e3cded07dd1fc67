package io.whatnot.cli.locks;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.command.ReadOptions;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WaitForGraph;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** All that a session holds and waits for. */
@Command(
        name = "session",
        mixinStandardHelpOptions = true,
        description = "Shows all leases and waiting requests of a session, in all namespaces, and what blocks them.")
public final class SessionCommand extends ConnectedCommand {
    @Parameters(paramLabel = "SESSION", description = "The session's number, as leases and queue show it.")
    private long session;

    @Mixin
    private ReadOptions reading = new ReadOptions();

    @Option(names = "--dot", description = "Print a graph of the waiting requests for Graphviz: ... --dot | dot -Tsvg")
    private boolean dot;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = out();
        try (NamespaceManager manager = connection().open()) {
            Result.SessionTrace trace = manager.admin().sessionTrace(session, reading.consistency);
            if (dot) {
                out.print(WaitForGraph.of(trace).toDot());
            } else if (!isShownAsJson(trace)) {
                print(trace, out);
            }
            return 0;
        }
    }

    private static void print(Result.SessionTrace trace, PrintWriter out) {
        out.println(trace.session() + "  ends in " + ReadableDuration.ofMillis(trace.remainingMillis())
                + " without a heartbeat, of " + ReadableDuration.ofMillis(trace.ttlMillis()) + "; "
                + trace.requests().size() + " leases and requests at revision "
                + trace.revision());
        for (Result.Traced request : trace.requests()) {
            out.println((request.request().waiting() ? "waits    " : "holds    ")
                    + request.request().id() + "  " + request.namespace() + "  "
                    + request.targets().stream().map(Target::toString).collect(Collectors.joining(", "))
                    + "  " + LockListings.times(request.request(), trace.timeMillis())
                    + (request.position() == 0 ? "" : ", in place " + request.position())
                    + (request.request().label().isEmpty()
                            ? ""
                            : "  \"" + request.request().label() + "\""));
            request.blockers().forEach(blocker -> LockListings.printBehind(blocker, out));
        }
    }
}
