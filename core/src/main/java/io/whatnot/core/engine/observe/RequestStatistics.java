package io.whatnot.core.engine.observe;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.Command;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.rules.Deferrals;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The results of the requests that this node has put into the log, how long the log took, and how long clients waited for leases and held them. Only the
 * leader adds to it, so the sum of all nodes counts each request once. Costs some nanoseconds a request.
 */
public final class RequestStatistics {
    /** The outcome of a request that was carried out. */
    public static final String DONE = "done";

    /** The outcome of a queued request. Its final result is not counted here. */
    public static final String QUEUED = "queued";

    /** The outcome of an attempt that the leader repeats; see {@link Deferrals}. */
    public static final String DEFERRED = "deferred";

    /**
     * The number of requests with a given command and outcome.
     *
     * @param command the command's family and name, such as {@code lease_acquire}
     * @param outcome {@link #DONE}, {@link #QUEUED}, {@link #DEFERRED}, or a code of docs/reference/errors.md in lower case
     */
    public record Outcome(String command, String outcome, long count) {}

    private final Map<Class<? extends Command>, Map<String, LongAdder>> outcomes = new ConcurrentHashMap<>();
    private final DurationHistogram commits = new DurationHistogram(125, 1, 16);
    private final DurationHistogram applies = new DurationHistogram(125, 1, 16);
    private final DurationHistogram waits = new DurationHistogram(1_000, 2, 12);
    private final DurationHistogram holds = new DurationHistogram(1_000, 2, 12);
    private final LongAdder recalls = new LongAdder();

    /** Records an entry that this node proposed and, {@code nanos} later, applied. */
    public void applied(List<Request> requests, Applied applied, long nanos) {
        List<Result> results = applied.results();
        for (int i = 0; i < results.size(); i++) {
            count(requests.get(i).command(), results.get(i));
            if (results.get(i) instanceof Result.Granted) {
                waits.add(0);
            }
        }
        for (Applied.Push push : applied.pushes()) {
            if (push.result() instanceof Result.Granted granted && granted.caching() == Caching.RECALLED) {
                recalls.increment();
            }
        }
        applied.waitMillis().forEach(millis -> waits.add(millis * 1_000));
        applied.holdMillis().forEach(millis -> holds.add(millis * 1_000));
        commits.add(nanos / 1_000);
    }

    /** Records how long the log's thread was busy with an entry, on any node. */
    public void applying(long nanos) {
        applies.add(nanos / 1_000);
    }

    private void count(Command command, Result result) {
        Map<String, LongAdder> counts = outcomes.get(command.getClass());
        if (counts == null) {
            counts = outcomes.computeIfAbsent(command.getClass(), added -> new ConcurrentHashMap<>());
        }
        String outcome = result instanceof Refused refused
                ? (Deferrals.isDeferral(refused) ? DEFERRED : refused.code().name())
                : result instanceof Result.Queued ? QUEUED : DONE;
        LongAdder count = counts.get(outcome);
        if (count == null) {
            count = counts.computeIfAbsent(outcome, added -> new LongAdder());
        }
        count.increment();
    }

    /** All outcomes counted so far. */
    public List<Outcome> outcomes() {
        List<Outcome> all = new ArrayList<>();
        outcomes.forEach((command, counts) -> counts.forEach((outcome, count) ->
                all.add(new Outcome(Command.nameOf(command), outcome.toLowerCase(Locale.ROOT), count.sum()))));
        return all;
    }

    /** How many cached leases were recalled from their holders. */
    public long recalls() {
        return recalls.sum();
    }

    /** How long entries took, from when this node made them until it had applied them. */
    public DurationHistogram commits() {
        return commits;
    }

    /** The time for which each entry kept the log's thread from the next one. */
    public DurationHistogram applies() {
        return applies;
    }

    /** How long requests for leases waited until they were granted; 0 for those that were granted at once. */
    public DurationHistogram waits() {
        return waits;
    }

    /** How long leases were held. A lease is counted when it ends, for any reason. */
    public DurationHistogram holds() {
        return holds;
    }
}
