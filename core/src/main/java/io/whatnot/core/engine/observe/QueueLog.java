package io.whatnot.core.engine.observe;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.Change;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.ReleaseMode;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.rules.Deferrals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Logs every change to a lock queue that this node applies, for later troubleshooting. It covers queued requests with
 * their position and blockers, grants, refusals, cancellations, timeouts, deadlock victims, releases, revocations and
 * expiries. Each line has the entry index, the revision and the cluster time. It only reads an entry's results.
 *
 * <p>The apply thread only queues the entry; an executor formats and writes the lines. Up to {@link #ENTRIES_MAX}
 * entries can be queued. Further entries are dropped and counted, and a line reports how many are missing.
 */
public final class QueueLog {
    /** The maximum number of queued entries. */
    static final int ENTRIES_MAX = 1_000;

    private final Consumer<String> lines;
    private final Backlog backlog;

    /**
     * @param executor formats the lines; must run tasks sequentially
     * @param lines receives the lines
     */
    public QueueLog(Executor executor, Consumer<String> lines) {
        this.lines = lines;
        this.backlog = new Backlog(
                executor,
                ENTRIES_MAX,
                missing -> lines.accept(
                        "here " + missing + " entries were left out: there were more than could be written"));
    }

    /** Logs an applied entry. Never blocks; returns false if the backlog is full and the entry is dropped. */
    public boolean applied(long index, Entry entry, Applied applied) {
        return !isAboutQueues(entry, applied) || backlog.add(1, 1, () -> tell(index, entry, applied));
    }

    /** Counts an entry that could not be logged, so that the log reports it as missing. */
    public void leaveOut() {
        backlog.leaveOut(1);
    }

    private static boolean isAboutQueues(Entry entry, Applied applied) {
        return !applied.pushes().isEmpty()
                || entry.requests().stream().anyMatch(request -> request.command() instanceof LeaseCommand)
                || applied.events().stream().anyMatch(QueueLog::isEnd);
    }

    /** Whether the event ends a lease or claim that its holder did not release. */
    private static boolean isEnd(WatchEvent event) {
        return (event.change() == Change.UNLOCKED || event.change() == Change.RELEASED)
                && event.cause() != Cause.REQUEST;
    }

    private void tell(long index, Entry entry, Applied applied) {
        String where = "entry " + index + " revision " + applied.revision() + " time " + applied.timeMillis() + ": ";
        steps(entry, applied).forEach(step -> lines.accept(where + step));
    }

    /** Lists the leases and claims that ended without a release, then the requests, then the resulting pushes. */
    private static List<String> steps(Entry entry, Applied applied) {
        List<String> steps = new ArrayList<>();
        applied.events().stream()
                .filter(QueueLog::isEnd)
                .forEach(event -> steps.add(event.path() + " in " + event.namespace() + " of " + event.actor()
                        + " ended: " + event.cause()));
        for (int i = 0; i < applied.results().size(); i++) {
            String step = step(entry.requests().get(i), applied.results().get(i));
            if (step != null) {
                steps.add(step);
            }
        }
        applied.pushes().forEach(push -> steps.add(step(push)));
        return steps;
    }

    private static @Nullable String step(Request request, Result result) {
        LeaseId id = new LeaseId(request.session(), request.sequence());
        if (request.command() instanceof LeaseCommand.Acquire acquire) {
            String who = id + ownerOf(request) + " asks for " + acquire.targets() + " in " + acquire.namespace()
                    + (acquire.label().isEmpty() ? "" : " \"" + acquire.label() + "\"");
            String copy = acquire.copyOf() == 0 ? "" : ", a copy of " + new LeaseId(id.session(), acquire.copyOf());
            return who + copy + ": " + outcome(result);
        }
        if (request.command() instanceof LeaseCommand.Release release) {
            return new LeaseId(id.session(), release.lease()) + " is released: " + outcome(result);
        }
        if (request.command() instanceof LeaseCommand.Adopt adopt) {
            String by = request.owner().isEmpty() ? "" : " by owner \"" + request.owner() + "\"";
            return new LeaseId(id.session(), adopt.lease()) + " is adopted" + by + ": " + outcome(result);
        }
        return request.command() instanceof LeaseCommand.Cancel cancel
                ? new LeaseId(id.session(), cancel.request()) + " is cancelled: " + outcome(result)
                : null;
    }

    private static String ownerOf(Request request) {
        return request.owner().isEmpty() ? "" : " of owner \"" + request.owner() + "\"";
    }

    private static String step(Applied.Push push) {
        return push.id().sequence() == 0
                ? "session " + push.id().session() + " ended, and waits for nothing any more: " + outcome(push.result())
                : push.id() + " is told: " + outcome(push.result());
    }

    private static String outcome(Result result) {
        if (result instanceof Result.Granted granted && granted.release() == ReleaseMode.RECALLED) {
            return "recalled";
        }
        if (result instanceof Result.Granted granted) {
            return switch (granted.caching()) {
                case NONE -> "granted with token " + granted.token().value();
                case CACHED -> "granted with token " + granted.token().value() + ", cached";
                case RECALLED -> "recalled";
            };
        }
        if (result instanceof Result.Queued queued) {
            return "waits in place " + queued.position() + " behind "
                    + queued.blockers().stream().map(QueueLog::words).collect(Collectors.joining(", "));
        }
        if (result instanceof Result.Refused refused) {
            return Deferrals.isDeferral(refused) ? "deferred" : refused.code() + ", " + refused.message();
        }
        return "done";
    }

    private static String words(Blocker blocker) {
        return blocker.id() + " of " + blocker.holder() + ", who " + (blocker.waiting() ? "waits for " : "holds ")
                + blocker.target();
    }
}
