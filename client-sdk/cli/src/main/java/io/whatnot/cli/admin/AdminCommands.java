package io.whatnot.cli.admin;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.client.Admin;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What operators do, on the machine of a node. */
@Command(
        name = "admin",
        mixinStandardHelpOptions = true,
        description = "For operators, on a node's machine: ends locks and sessions, changes settings,"
                + " raises the feature level, and ends a recovery.",
        subcommands = {
            AdminCommands.Revoke.class,
            AdminCommands.EndSession.class,
            AdminCommands.Drop.class,
            AdminCommands.OfNamespace.class,
            AdminCommands.ShowSettings.class,
            AdminCommands.ChangeSettings.class,
            AdminCommands.RaiseTokens.class,
            AdminCommands.Level.class,
            AdminCommands.EndRecovery.class
        })
public final class AdminCommands {
    /** What all of them have. */
    abstract static class OfOperator extends ConnectedCommand {
        @Override
        public Integer call() throws Exception {
            try (NamespaceManager manager = connection().openHere()) {
                run(manager.admin(), out());
                return 0;
            }
        }

        abstract void run(Admin admin, PrintWriter out) throws Exception;
    }

    /** Ends a lease. */
    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = "Ends a lease, or cancels a waiting request. The commands leases and queue show the numbers.")
    static final class Revoke extends OfOperator {
        @Parameters(paramLabel = "SESSION.NUMBER")
        private String lease = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            String[] parts = lease.split("\\.", -1);
            if (parts.length != 2 || !lease.matches("[0-9]{1,18}\\.[0-9]{1,18}")) {
                throw new IllegalArgumentException("\"" + lease + "\" is not a lease; write SESSION.NUMBER");
            }
            admin.revoke(new LeaseId(Long.parseLong(parts[0]), Long.parseLong(parts[1])));
            out.println("revoked " + lease);
        }
    }

    /** Ends a session. */
    @Command(
            name = "end-session",
            mixinStandardHelpOptions = true,
            description = "Ends a session with all its locks and ephemeral elements.")
    static final class EndSession extends OfOperator {
        @Parameters(paramLabel = "SESSION")
        private long session;

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.endSession(session);
            out.println("ended session " + session);
        }
    }

    /** Drops a namespace. */
    @Command(
            name = "drop",
            mixinStandardHelpOptions = true,
            description = "Deletes a namespace with everything in it, even if clients hold locks there.")
    static final class Drop extends OfOperator {
        @Parameters(paramLabel = "NAMESPACE")
        private String name = "";

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.dropNamespace(name);
            out.println("dropped " + name);
        }
    }

    /** Shows and changes what is set for a namespace. */
    @Command(
            name = "namespace",
            mixinStandardHelpOptions = true,
            description = "Describes a namespace, or changes its options.")
    static final class OfNamespace extends ConnectedCommand {
        /** Of a switch. */
        enum Position {
            on,
            off
        }

        @Parameters(paramLabel = "NAMESPACE")
        private String name = "";

        @Option(
                names = "--deadlock-break",
                paramLabel = "on|off",
                description =
                        "Whether the cluster breaks deadlocks, or requests in a deadlock wait until they time out.")
        private @Nullable Position deadlockBreak;

        @Override
        public Integer call() throws InterruptedException {
            PrintWriter out = out();
            try (NamespaceManager manager = connection().openHere()) {
                if (deadlockBreak != null) {
                    manager.admin().deadlockBreak(name, deadlockBreak == Position.on);
                }
                for (Result.NamespaceView view : manager.namespaces()) {
                    if (view.name().equals(name) && isShownAsJson(view)) {
                        return 0;
                    }
                    if (view.name().equals(name)) {
                        out.println(name + "  " + view.elements() + " elements, created at revision "
                                + view.createRevision() + ", deadlock break "
                                + (view.deadlockBreak() ? Position.on : Position.off));
                        return 0;
                    }
                }
            }
            err().println("there is no namespace " + name);
            return 1;
        }
    }

    /** Shows settings. */
    @Command(
            name = "settings",
            mixinStandardHelpOptions = true,
            description = "Shows the settings of the cluster, and how much of each limit is used.")
    static final class ShowSettings extends OfOperator {
        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            List<Result.SettingView> settings = admin.settings();
            if (isShownAsJson(settings)) {
                return;
            }
            out.printf("%-18s %14s %14s  %s%n", "setting", "value", "used", "range");
            for (Result.SettingView setting : settings) {
                out.printf(
                        "%-18s %14d %14s  %d to %d%n",
                        setting.name(),
                        setting.value(),
                        setting.used().isPresent() ? setting.used().getAsLong() : "",
                        setting.min(),
                        setting.max());
            }
        }
    }

    /** Changes settings. */
    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Changes settings of the cluster: all of them, or none if one is invalid.")
    static final class ChangeSettings extends OfOperator {
        @Parameters(paramLabel = "NAME=VALUE", arity = "1..*")
        private Map<String, Long> settings = new LinkedHashMap<>();

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.changeSettings(settings);
            settings.forEach((name, value) -> out.println(name + " is " + value));
        }
    }

    /** Lets tokens exceed those of another cluster. */
    @Command(
            name = "raise-tokens",
            mixinStandardHelpOptions = true,
            description = "Makes all later tokens higher than a token of an earlier cluster. Locks stay; the nodes"
                    + " may have to elect a leader.")
    static final class RaiseTokens extends OfOperator {
        @Parameters(paramLabel = "TOKEN", description = "The highest token that another system has stored.")
        private long token;

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.raiseTokensAbove(token);
            out.println("later tokens are higher than " + token);
        }
    }

    /** Raises the feature level. */
    @Command(
            name = "level",
            mixinStandardHelpOptions = true,
            description = "Raises the feature level of the cluster. It can't be lowered again. All nodes must"
                    + " support the level; \"whatnot status\" shows this.")
    static final class Level extends OfOperator {
        @Parameters(paramLabel = "LEVEL")
        private int level;

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.raiseLevel(level);
            out.println("the feature level is " + level);
        }
    }

    /** Ends the recovery after a loss of memory. */
    @Command(
            name = "end-recovery",
            mixinStandardHelpOptions = true,
            description = "Ends the recovery after a loss of memory now, so that writes and locks work again.")
    static final class EndRecovery extends OfOperator {
        @Option(
                names = "--accept-overlapping-locks",
                description =
                        "Required. A client that has not reported back counts on its old locks until its session's"
                                + " ttl has passed, while others can get them.")
        private boolean accepted;

        @Override
        public Integer call() throws Exception {
            if (!accepted) {
                throw new IllegalArgumentException(
                        "ending a recovery early can give a lock to two clients: one that has"
                                + " not reported back counts on its old locks until its session's ttl has passed. Stop such"
                                + " clients or accept the risk, and add --accept-overlapping-locks");
            }
            return super.call();
        }

        @Override
        void run(Admin admin, PrintWriter out) throws InterruptedException {
            admin.endRecoveryAcceptingOverlappingLocks();
            out.println("any recovery has ended: writes and locks work");
        }
    }
}
