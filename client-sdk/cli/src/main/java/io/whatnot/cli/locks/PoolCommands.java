package io.whatnot.cli.locks;

import io.whatnot.cli.command.InNamespace;
import io.whatnot.client.Namespace;
import io.whatnot.client.PoolOption;
import io.whatnot.core.model.Result;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands about semaphore pools. */
@Command(
        name = "pool",
        mixinStandardHelpOptions = true,
        description = "Creates, changes and shows semaphore pools.",
        subcommands = {
            PoolCommands.Create.class,
            PoolCommands.Resize.class,
            PoolCommands.Remove.class,
            PoolCommands.Show.class
        })
public final class PoolCommands {
    /** Makes one. */
    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Creates a pool with this number of slots.")
    static final class Create extends InNamespace {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Parameters(index = "1", paramLabel = "SIZE")
        private long size;

        @Option(names = "--prefix", description = "Also serve all paths below that have no nearer pool.")
        private boolean prefix;

        @Option(
                names = "--purge",
                description = "Replace an existing pool: its claims end, and waiting claims wait for the new pool.")
        private boolean purge;

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            List<PoolOption> options = new ArrayList<>();
            if (prefix) {
                options.add(PoolOption.PREFIX);
            }
            if (purge) {
                options.add(PoolOption.PURGE);
            }
            namespace.pool(path).create(size, options.toArray(PoolOption[]::new));
            return 0;
        }
    }

    /** Gives one another size. */
    @Command(
            name = "resize",
            mixinStandardHelpOptions = true,
            description = "Changes the size of a pool. Existing claims stay; while they use more slots than the new"
                    + " size, no claim is granted.")
    static final class Resize extends InNamespace {
        @Parameters(index = "0", paramLabel = "PATH")
        private String path = "";

        @Parameters(index = "1", paramLabel = "SIZE")
        private long size;

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            namespace.pool(path).resize(size);
            return 0;
        }
    }

    /** Takes one away. */
    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Removes a pool. Its claims end, and waiting claims fail.")
    static final class Remove extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            namespace.pool(path).remove();
            return 0;
        }
    }

    /** Shows one. */
    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = "Shows the pool that serves a path, its claims, and the waiting claims. Exit code 1 if"
                    + " there is none.")
    static final class Show extends InNamespace {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        @Override
        public int run(Namespace namespace, PrintWriter out) throws InterruptedException {
            Result.Pool found = namespace.pool(path).describe();
            Optional<Result.PoolView> pool = found.pool();
            if (pool.isEmpty()) {
                err().println("no pool serves " + path);
                return 1;
            }
            if (isShownAsJson(found)) {
                return 0;
            }
            Result.PoolView view = pool.get();
            out.printf(
                    "%s%s  %d of %d slots in use by %d claims, %d wait%n",
                    view.path(),
                    view.prefix() ? " and below" : "",
                    view.used(),
                    view.size(),
                    view.claims(),
                    view.waiting());
            found.held().forEach(claim -> LockListings.print("holds", claim, 0, out));
            found.waiting().forEach(waiting -> LockListings.print("waits", waiting.request(), 0, out));
            return 0;
        }
    }
}
