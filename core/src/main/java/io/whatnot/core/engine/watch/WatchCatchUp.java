package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.time.Scheduler;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the watches that are behind, one {@link Lane} after the other: their initial states, and the history. Used by the hub's thread. */
final class WatchCatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** How long a client may take to read on in its initial state. */
    static final long STATE_SECONDS_MAX = 60;

    /** The same while the state can take more memory than the history of its namespace does: it is older, or has locks left. */
    private static final long OLD_STATE_SECONDS_MAX = 2;

    /** A shared lane may spend so many times as much on sending as on reading, so a crowd does not hold up its other watches. */
    private static final long SHARED_FACTOR = 4;

    private final OpenWatches watches;
    private final Histories histories;
    private final Delivery delivery;
    private final SendWindow window;
    private final Scheduler scheduler;
    private final Counters counters;

    WatchCatchUp(
            OpenWatches watches,
            Histories histories,
            Delivery delivery,
            SendWindow window,
            Scheduler scheduler,
            Counters counters) {
        this.watches = watches;
        this.histories = histories;
        this.delivery = delivery;
        this.window = window;
        this.scheduler = scheduler;
        this.counters = counters;
    }

    /** Serves lanes for one turn of the hub. Returns whether others still wait. */
    boolean serve() {
        Budget turn = new Budget(Budget.TURN);
        while (!watches.rota.isEmpty() && !turn.isSpent()) {
            Budget share = new Budget(Budget.SHARE);
            serve(watches.rota.next(), share);
            turn.spend(Budget.LOOKUP + Budget.SHARE - share.left());
        }
        return !watches.rota.isEmpty();
    }

    private void serve(Lane lane, Budget budget) {
        WatchConnection connection = lane.connection;
        try {
            if (connection == null) {
                sendHistory(lane, budget);
            } else if (!lane.isEmpty() && hasRoom(lane)) {
                connection.lanes.putLast(lane.namespace, lane);
                sendHistory(lane, budget);
                sendStates(lane, budget);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.error("watches in namespace {} failed", lane.namespace, bug);
            counters.count(Counter.OBSERVER_FAILURES);
            lane.watches().forEach(this::compact);
        }
        if (connection != null) {
            window.served(connection);
        }
        if (lane.isEmpty()) {
            (connection == null ? watches.sharedLanes : connection.lanes).remove(lane.namespace, lane);
        } else if (hasRoom(lane)) {
            watches.rota.add(lane);
        }
    }

    /** After false, the connection's sink or the window resumes the lane. */
    private boolean hasRoom(Lane lane) {
        return lane.connection == null || (lane.connection.hasRoom() && !window.isWaiting(lane.connection));
    }

    // ---- the history

    private void sendHistory(Lane lane, Budget budget) {
        while (!budget.isSpent() && hasRoom(lane) && lane.beginPass(budget)) {
            if (lane.position < histories.floor(lane.namespace)) {
                List<Watch> lost = lane.reading.all(lane.namespace);
                lost.forEach(this::compact);
                budget.spend((long) Budget.FRAME * lost.size());
            } else {
                continuePass(lane, budget);
            }
        }
    }

    private void continuePass(Lane lane, Budget budget) {
        HistoryReader reader = histories.after(lane.namespace, lane.position);
        budget.spend(Budget.SEEK);
        do {
            Changes next = reader.next();
            lane.takeAlong(next == null ? Long.MAX_VALUE : next.revision() - 1, budget);
            if (next == null) {
                List<Watch> caughtUp = lane.reading.all(lane.namespace);
                caughtUp.forEach(watches::goLive);
                budget.spend((long) Budget.LOOKUP * caughtUp.size());
                return;
            }
            deliver(lane, next, budget);
            lane.position = next.revision();
        } while (!budget.isSpent() && hasRoom(lane) && !lane.reading.isEmpty());
    }

    private void deliver(Lane lane, Changes changes, Budget budget) {
        long reading = 0;
        for (SharedEvent shared : changes.events()) {
            reading += Budget.ITEM + Budget.LOOKUP + SharedEvent.valueBytes(shared.event) / Budget.BYTES_IN_A_STEP;
        }
        budget.spend(reading);
        // The watches that don't get the revision now need another pass, which reads it again and moves them again. So
        // a connection's
        // lane may spend as much on sending, or a large revision would take quadratic time.
        Budget sending = new Budget(
                lane.connection == null
                        ? Math.min(lane.earned + SHARED_FACTOR * reading, SHARED_FACTOR * Budget.TURN)
                        : Budget.SHARE + reading + (long) Budget.ITEM * lane.connection.behind.size());
        delivery.deliver(lane.reading, lane.namespace, changes, (_, steps) -> {
            boolean isPaid = !sending.isSpent();
            sending.spend(isPaid ? steps : 0);
            budget.spend(isPaid ? steps : Budget.LOOKUP);
            return isPaid;
        });
        lane.earned = sending.left();
    }

    private void compact(Watch watch) {
        counters.count(Counter.WATCHES_COMPACTED);
        long oldest = histories.floor(watch.namespace());
        watches.end(
                watch,
                new Refused(
                        ErrorCode.COMPACTED,
                        "this node's history of namespace " + watch.namespace() + " goes back to revision " + oldest
                                + ", and the watch is at " + OpenWatches.positionOf(watch),
                        new Detail.Oldest(new Revision(oldest))));
    }

    // ---- initial states

    /** Sends at least one part, so that a long pass does not keep states waiting. */
    private void sendStates(Lane lane, Budget budget) {
        while (!lane.loading.isEmpty() && hasRoom(lane)) {
            Watch watch = lane.loading.getFirst();
            InitialState state = Objects.requireNonNull(watch.initial);
            boolean wasLarge = state.isLarge();
            if (state.sendPart(watch, window, budget, scheduler.nanoTime())) {
                watches.dropState(watch);
                watches.follow(watch);
            } else if (state.isLarge() && !wasLarge) {
                watches.queueForState(watch);
            } else {
                watches.leaveBehind(watch, watch.cursor); // to the end of the lane
            }
            if (budget.isSpent()) {
                return;
            }
        }
    }

    /** Ends a watch whose client has stopped reading the initial state, because an old state keeps replaced values in memory. */
    void expireState(Watch watch) {
        InitialState state = watch.initial;
        if (state == null) {
            return;
        }
        long now = scheduler.nanoTime();
        if (watch.phase == Watch.Phase.QUEUED || (watch.lane != null && window.isWaiting(watch.connection))) {
            state.waitedUntil(now);
        }
        long idleSeconds = TimeUnit.NANOSECONDS.toSeconds(now - state.sentNanos());
        long seconds = TimeUnit.NANOSECONDS.toSeconds(now - state.begunNanos());
        boolean isOld = state.hasLocksLeft() || watch.cursor < histories.floor(watch.namespace());
        if (idleSeconds >= STATE_SECONDS_MAX
                || (isOld && (idleSeconds >= OLD_STATE_SECONDS_MAX || seconds >= STATE_SECONDS_MAX))) {
            watches.end(
                    watch,
                    new Refused(
                            ErrorCode.VIEW_EXPIRED,
                            "the initial state was not read in time: it is " + seconds
                                    + " s old; start the watch again"));
        }
    }
}
