package io.whatnot.cli.locks;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.cli.command.ReadOptions;
import io.whatnot.client.Namespace;
import io.whatnot.client.WaitForGraph;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that show locks. */
public final class LockListings {
    private LockListings() {}

    /** All leases at or below a path. */
    @Command(
            name = "leases",
            mixinStandardHelpOptions = true,
            description = "Lists the leases on a path and on everything below it. \"whatnot admin revoke\" accepts"
                    + " their ids.")
    public static final class Leases extends InNamespace {
        @Parameters(arity = "0..1", paramLabel = "PATH", description = "Default: /.")
        private String path = "/";

        @Mixin
        private ReadOptions reading = new ReadOptions();

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            Result.Locks locks = namespace.locks(path, Scope.PREFIX, reading.consistency);
            if (isShownAsJson(locks)) {
                return 0;
            }
            locks.held().forEach(lease -> print("holds", lease, locks.timeMillis(), out));
            printMore(locks, out);
            explainTimeLeft(locks, err());
            if (locks.held().isEmpty()) {
                out.println("nothing is locked at or below " + path + " in namespace " + namespace.name());
            }
            return 0;
        }
    }

    /** Who is in line for a path. */
    @Command(
            name = "queue",
            mixinStandardHelpOptions = true,
            description = "Lists the leases on a path and the requests that wait for it, in order. \"whatnot admin"
                    + " revoke\" accepts their ids.")
    public static final class Queue extends InNamespace {
        @Parameters(arity = "0..1", paramLabel = "PATH", description = "Default: /.")
        private String path = "/";

        @Mixin
        private ReadOptions reading = new ReadOptions();

        @Option(names = "--prefix", description = "Also everything below the path.")
        private boolean prefix;

        @Option(
                names = "--dot",
                description = "Print a graph of the waiting requests for Graphviz: ... --dot | dot -Tsvg")
        private boolean dot;

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            Result.Locks locks = namespace.locks(path, prefix ? Scope.PREFIX : Scope.ELEMENT, reading.consistency);
            if (dot) {
                out.print(WaitForGraph.of(locks).toDot());
                return 0;
            }
            if (isShownAsJson(locks)) {
                return 0;
            }
            locks.held().forEach(lease -> print("holds", lease, locks.timeMillis(), out));
            for (Result.Waiting waiting : locks.waiting()) {
                print("waits", waiting.request(), locks.timeMillis(), out);
                waiting.blockers().forEach(blocker -> printBehind(blocker, out));
            }
            printMore(locks, out);
            explainTimeLeft(locks, err());
            if (locks.held().isEmpty() && locks.waiting().isEmpty()) {
                out.println("no lease or waiting request on " + path + " in namespace " + namespace.name()
                        + (prefix ? "" : "; --prefix also shows those below it"));
            }
            return 0;
        }
    }

    private static void printMore(Result.Locks locks, PrintWriter out) {
        if (locks.more()) {
            out.println("The list is incomplete: there are more leases or requests than an answer can have. Use a"
                    + " longer path.");
        }
    }

    /** The note goes to standard error, because programs read the lines of standard output. */
    private static void explainTimeLeft(Result.Locks locks, PrintWriter err) {
        if (!locks.held().isEmpty()) {
            err.println(
                    "A lease's time left starts again with each heartbeat or renewal, so a running client can keep it"
                            + " for ever. \"whatnot admin revoke ID\" ends it.");
        }
    }

    static void printBehind(Blocker blocker, PrintWriter out) {
        out.println("        behind " + blocker.id() + " of " + blocker.holder()
                + (blocker.waiting() ? ", which waits for " : ", which holds ") + blocker.target() + caching(blocker));
    }

    /** Empty for an ordinary lease or a waiting request. */
    static String caching(Blocker blocker) {
        return switch (blocker.caching()) {
            case NONE -> "";
            case CACHED -> ", cached";
            case RECALLED -> ", recalled";
        };
    }

    /**
     * Prints a lease or a waiting request.
     *
     * @param nowMillis the cluster time, or 0 if it is not known
     */
    static void print(String verb, Blocker blocker, long nowMillis, PrintWriter out) {
        out.printf(
                "%-8s %s  %s  %s  %s%s%n",
                verb,
                blocker.id(),
                blocker.target(),
                blocker.holder(),
                times(blocker, nowMillis),
                blocker.label().isEmpty() ? "" : "  \"" + blocker.label() + "\"");
    }

    /** How old it is, how long it lasts unless its client says more, and whether it is cached. */
    static String times(Blocker blocker, long nowMillis) {
        String left = ReadableDuration.ofMillis(blocker.remainingMillis()) + " left" + caching(blocker);
        return nowMillis == 0
                ? left
                : "for " + ReadableDuration.ofMillis(Math.max(0, nowMillis - blocker.sinceMillis())) + ", " + left;
    }
}
