package io.whatnot.cli.locks;

import io.whatnot.cli.command.ConnectedCommand;
import io.whatnot.cli.command.ReadOptions;
import io.whatnot.cli.io.Progress;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Scope;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jline.terminal.spi.SystemStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The locks that most requests wait for, as they are each second. */
@Command(
        name = "top",
        mixinStandardHelpOptions = true,
        description =
                "Shows the locks with the longest queues of a namespace, or below a path, and updates them each second, until interrupted. Into a file or a pipe, it prints them once.")
public final class TopCommand extends ConnectedCommand {
    private static final int LINES = 20;
    private static final long PAUSE_MILLIS = 1_000;
    /** Goes to the upper left corner, and clears what is there. */
    private static final String CLEAR = "\u001b[H\u001b[J";

    @Parameters(arity = "0..1", paramLabel = "PATH", description = "Only the locks at and below this path. Default: /.")
    private String path = "/";

    @Option(names = "--once", description = "Print the list once, as plain text.")
    private boolean once;

    @Mixin
    private ReadOptions reading = new ReadOptions();

    /**
     * A lock, and how many requests it is in the way of.
     *
     * @param lock the lock
     * @param waiting how many
     */
    public record Contended(Blocker lock, long waiting) {}

    @Override
    public Integer call() throws InterruptedException {
        once = once || !Progress.isTerminal(SystemStream.Output);
        try (NamespaceManager manager = connection().open()) {
            Namespace namespace = connection().namespace(manager);
            while (true) {
                Result.Locks locks = namespace.locks(path, Scope.PREFIX, reading.consistency);
                List<Contended> most = most(locks);
                if (!isShownAsJson(most)) {
                    show(namespace.name(), locks, most, out());
                }
                if (once || out().checkError()) {
                    return 0;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private static List<Contended> most(Result.Locks locks) {
        Map<LeaseId, Long> waiting = new HashMap<>();
        locks.waiting()
                .forEach(request -> request.blockers().stream()
                        .map(Blocker::id)
                        .distinct()
                        .forEach(id -> waiting.merge(id, 1L, Long::sum)));
        return locks.held().stream()
                .map(lock -> new Contended(lock, waiting.getOrDefault(lock.id(), 0L)))
                .sorted(Comparator.comparingLong(Contended::waiting).reversed())
                .limit(LINES)
                .toList();
    }

    private void show(String namespace, Result.Locks locks, List<Contended> most, PrintWriter out) {
        if (!once) {
            control(CLEAR);
        }
        String row =
                "%-8s %-" + width(most, TopCommand::target, 40) + "s %-" + width(most, Blocker::holder, 24) + "s %s%n";
        out.printf(
                "%s  namespace %s: %d%s held, %d waiting%n%n",
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS),
                namespace,
                locks.held().size(),
                locks.more() ? " or more" : "",
                locks.waiting().size());
        out.printf(row, "waiting", "lock", "holder", "label");
        for (Contended each : most) {
            out.printf(row, each.waiting, target(each.lock), each.lock.holder(), each.lock.label());
        }
    }

    private static String target(Blocker lock) {
        return lock.target() + LockListings.caching(lock);
    }

    /** A column is as wide as its longest text. Nothing is cut, because names often differ only at their ends. */
    private static int width(List<Contended> rows, Function<Blocker, Object> column, int least) {
        return rows.stream()
                .mapToInt(row -> column.apply(row.lock).toString().length())
                .reduce(least, Math::max);
    }
}
