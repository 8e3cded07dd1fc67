package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Checks new watches, and gives them their first position. Used by the hub's thread. */
final class WatchStarts {
    /** The maximum number of watches per connection. */
    static final int WATCHES_MAX = 10_000;

    /** The last quarter of the memory for watches is only for connections that have fewer than this. */
    private static final int FEW_WATCHES = 100;

    private final OpenWatches watches;
    private final Histories histories;
    private final Executor executor;
    private final NamespaceStateMachine machine;
    private final long bytesMax;
    private final Scheduler scheduler;
    private final CatchUp catchUp;
    private final AccessGate accessGate;
    private final Counters counters;

    WatchStarts(
            OpenWatches watches,
            Histories histories,
            Executor executor,
            NamespaceStateMachine machine,
            long bytesMax,
            Scheduler scheduler,
            CatchUp catchUp,
            AccessGate accessGate,
            Counters counters) {
        this.watches = watches;
        this.histories = histories;
        this.executor = executor;
        this.machine = machine;
        this.bytesMax = bytesMax;
        this.scheduler = scheduler;
        this.catchUp = catchUp;
        this.accessGate = accessGate;
        this.counters = counters;
    }

    void start(WatchConnection connection, long id, V1.StartWatch start) {
        Watch running = connection.watches.get(id);
        if (running != null) {
            watches.end(
                    running,
                    new Refused(
                            ErrorCode.INVALID_ARGUMENT,
                            "watch " + id + " was started again while it ran, so it has ended; give each watch of a"
                                    + " connection a number of its own"));
            return;
        }
        Watch watch;
        try {
            watch = Watch.of(connection, id, start);
        } catch (IllegalArgumentException e) {
            counters.count(Counter.MALFORMED_CALLS);
            watches.refuse(connection, id, Answer.refusal(e));
            return;
        }
        String limit = exceededLimit(connection);
        if (limit != null) {
            watches.refuse(connection, id, new Refused(ErrorCode.RESOURCE_EXHAUSTED, limit));
            return;
        }
        watches.add(watch);
        // If this node has not reached the epoch of `after`, it is only behind: wait instead of reporting COMPACTED.
        long least = Math.max(start.getMinRevision(), Revision.startOf(Revision.epochOf(start.getAfter())));
        if (catchUp.has(least)) {
            begin(watch, start);
        } else {
            catchUp.whenApplied(
                    least,
                    state -> executor.execute(() -> begin(watch, start)),
                    () -> executor.execute(() -> watches.end(watch, catchUp.refusal(least))));
        }
    }

    private @Nullable String exceededLimit(WatchConnection connection) {
        int own = connection.watches.size();
        if (own >= WATCHES_MAX) {
            return "the connection has " + WATCHES_MAX + " watches, which is the limit; stop some of them first";
        }
        if (watches.bytes() >= (own < FEW_WATCHES ? bytesMax : bytesMax - bytesMax / 4)) {
            return "the " + watches.count() + " watches of this node fill their share of its heap (" + (bytesMax >> 20)
                    + " MiB); replace many watches by a recursive one, or give the nodes a larger heap";
        }
        return null;
    }

    /** Starts the watch, once this node has applied the revision that the watch requires. */
    private void begin(Watch watch, V1.StartWatch start) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        State state = machine.state();
        Refused denied = accessGate.isClosed(state)
                ? (Refused) Answer.accessAwaited().result()
                : watch.revise(state.revision(), state.access(), selection -> watch.selection = selection);
        if (denied != null) {
            watches.end(watch, denied);
            return;
        }
        long after = start.getAfter() != 0 || start.getFromBeginning() ? start.getAfter() : state.revision();
        if (Revision.epochOf(after) != Revision.epochOf(state.revision())) {
            watches.end(
                    watch,
                    new Refused(
                            ErrorCode.COMPACTED,
                            "revision " + after + " is not in the epoch of this node's revision " + state.revision(),
                            new Detail.Oldest(new Revision(histories.floor(watch.namespace())))));
            return;
        }
        watch.cursor = after;
        watch.connection.send(V1.WatchReply.newBuilder()
                .setStarted(V1.Started.newBuilder().setWatch(watch.id).setAfter(watch.cursor))
                .build());
        if (start.getInitialState()) {
            watch.initial = new InitialState(state, watch.selection, scheduler.nanoTime());
            watches.leaveBehind(watch, after);
        } else {
            watches.follow(watch);
        }
    }
}
