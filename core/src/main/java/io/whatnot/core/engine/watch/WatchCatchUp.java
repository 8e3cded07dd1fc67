package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the watches that are not live: first their initial state, then the history. Used by the hub's thread. */
final class WatchCatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** The number of revisions read for a watch before other watches get a turn. */
    private static final int TURN = 1_000;

    private final OpenWatches watches;
    private final Histories histories;
    private final Turns turns;
    private final Counters counters;

    WatchCatchUp(OpenWatches watches, Histories histories, Turns turns, Counters counters) {
        this.watches = watches;
        this.histories = histories;
        this.turns = turns;
        this.counters = counters;
    }

    /** Schedules one catch-up after all queued frames, however many of them add credit. */
    void serveLater(WatchConnection connection) {
        if (!connection.catchUpWanted) {
            connection.catchUpWanted = true;
            turns.executor().execute(() -> {
                connection.catchUpWanted = false;
                serve(connection);
            });
        }
    }

    /** Runs one turn of catching up for the connection's watches that are behind. */
    void serve(WatchConnection connection) {
        if (connection.behind.isEmpty() || !connection.hasRoom()) {
            return;
        }
        turns.tellAll().run(); // completes the history; live watches must not wait for watches that are behind
        Map<String, List<Watch>> ready = new LinkedHashMap<>();
        for (Watch watch : new ArrayList<>(connection.behind)) {
            if (watch.phase == Watch.Phase.STATE) {
                guarded(List.of(watch), () -> sendState(watch));
            }
            if (watch.phase == Watch.Phase.BEHIND && watch.hasRoom()) {
                ready.computeIfAbsent(watch.namespace, n -> new ArrayList<>()).add(watch);
            }
        }
        ready.forEach((namespace, some) -> guarded(some, () -> sendHistory(connection, namespace, some)));
    }

    private void guarded(List<Watch> served, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.error("{} watches failed, the first at path {}", served.size(), served.get(0).path, bug);
            counters.count(Counter.OBSERVER_FAILURES);
            served.forEach(this::compact);
        }
    }

    /**
     * Reads the history of a namespace for watches of a connection. Each part is read once for all that need it: a thousand watches
     * that were left behind together get their events together.
     */
    private void sendHistory(WatchConnection connection, String namespace, List<Watch> ready) {
        long floor = histories.floor(namespace);
        WatchIndex<Watch> index = new WatchIndex<>(watch -> watch.changes);
        for (Watch watch : ready) {
            if (watch.cursor < floor) {
                compact(watch);
            } else {
                index.add(namespace, watch.path, watch.recursive, watch);
            }
        }
        while (!index.isEmpty() && connection.hasRoom()) {
            List<Watch> reading = new ArrayList<>();
            index.all(namespace, reading::add);
            long reached =
                    reading.stream().mapToLong(watch -> watch.cursor).min().orElseThrow();
            HistoryReader reader = histories.after(namespace, reached);
            for (int i = 0; i < TURN && connection.hasRoom(); i++) {
                Changes next = reader.next();
                if (next == null) {
                    index.all(namespace, this::goLive);
                    return;
                }
                watches.deliver(index, namespace, next);
                reached = next.revision();
            }
            reading.clear();
            index.all(namespace, reading::add); // excludes watches that had no room
            for (Watch watch : reading) {
                if (watch.cursor <= reached) {
                    OpenWatches.leaveBehind(index, watch, reached);
                }
            }
            turns.wantTurn().run();
        }
    }

    private void goLive(Watch watch) {
        watches.goLive(watch);
        if (turns.hasQueuedEvents().getAsBoolean()) { // the apply thread may not have seen this watch
            turns.wantTurn().run();
        }
    }

    private void compact(Watch watch) {
        counters.count(Counter.WATCHES_COMPACTED);
        long oldest = histories.floor(watch.namespace);
        watches.end(
                watch,
                new Refused(
                        ErrorCode.COMPACTED,
                        "this node's history of namespace " + watch.namespace + " goes back to revision " + oldest
                                + ", and the watch is at " + watch.cursor,
                        new Detail.Oldest(new Revision(oldest))));
    }

    /** Sends the next parts of the initial state. */
    private void sendState(Watch watch) {
        InitialState initial = watch.initial;
        if (initial == null || initial.isLost()) {
            watches.end(
                    watch,
                    new Refused(
                            ErrorCode.VIEW_EXPIRED,
                            "the initial state was not read within " + HeldStates.HELD_MILLIS / 1000
                                    + " s, or too many are being read at once; start the watch again"));
            return;
        }
        while (watch.hasRoom()) {
            if (initial.sendPart(watch)) {
                OpenWatches.dropState(watch);
                watch.phase = Watch.Phase.BEHIND;
                return;
            }
        }
        initial.hold();
    }
}
