package io.whatnot.cli.locks;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.command.ReadOptions;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** All sessions. */
@Command(
        name = "sessions",
        mixinStandardHelpOptions = true,
        description = "Lists the sessions of all clients, and how many locks each one holds and waits for. With access"
                + " control, only administrators see those of other users.")
public final class SessionsCommand extends ConnectedCommand {
    @Mixin
    private ReadOptions reading = new ReadOptions();

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = out();
        try (NamespaceManager manager = connection().open()) {
            List<Result.SessionView> sessions = manager.admin().sessions(reading.consistency);
            if (isShownAsJson(sessions)) {
                return 0;
            }
            out.printf(
                    "%-20s %8s %8s %10s %10s  %s%n", "session", "leases", "waiting", "ephemeral", "ends in", "client");
            for (Result.SessionView session : sessions) {
                out.printf(
                        "%-20d %8d %8d %10d %10s  %s%n",
                        session.session().session(),
                        session.leases(),
                        session.waiting(),
                        session.ephemerals(),
                        ReadableDuration.ofMillis(session.remainingMillis()),
                        client(session));
            }
            return 0;
        }
    }

    private static String client(Result.SessionView session) {
        String user = session.session().user();
        return session.session().name() + (user.isEmpty() ? "" : " of user " + user);
    }
}
