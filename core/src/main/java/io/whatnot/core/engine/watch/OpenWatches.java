package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.access.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The connections and watches of a node, and the changes of their phases. Used by the hub's thread. */
final class OpenWatches {
    final Set<WatchConnection> connections = new LinkedHashSet<>();
    final WatchIndex live = new WatchIndex();
    final Rota rota = new Rota();
    final Map<String, Lane> sharedLanes = new HashMap<>();
    final StateQueue states = new StateQueue(watch -> leaveBehind(watch, watch.cursor));

    /** All events up to this revision are in the histories, and have been sent to the live watches. */
    long dispatched;

    /** Where clients reach the members of the cluster. */
    volatile List<String> members = List.of();

    private final AtomicInteger watchCount = new AtomicInteger();
    private final Counters counters;
    private final Runnable wantTurn;
    private long bytes;

    OpenWatches(Counters counters, Runnable wantTurn) {
        this.counters = counters;
        this.wantTurn = wantTurn;
    }

    /** The number of watches. Thread-safe. */
    int count() {
        return watchCount.get();
    }

    /** About how much memory the watches take. */
    long bytes() {
        return bytes;
    }

    void add(Watch watch) {
        watch.connection.watches.put(watch.id, watch);
        watch.connection.behind.add(watch);
        watchCount.incrementAndGet();
        bytes += watch.bytes();
    }

    // ---- phases

    /** Makes a watch live that has got all of the history. */
    void goLive(Watch watch) {
        takeOut(watch);
        watch.phase = Watch.Phase.LIVE;
        watch.connection.behind.remove(watch);
        live.add(watch);
        wantTurn.run(); // the apply thread may have queued events before it could see this watch
    }

    /** Lets a watch continue with its initial state, or else from the history, after the given revision or its own cursor. */
    void leaveBehind(Watch watch, long revision) {
        enter(watch, revision, watch.connection::laneOf);
    }

    /** Lets a new watch, which needs no state, continue after its cursor. */
    void follow(Watch watch) {
        if (watch.cursor >= dispatched) {
            goLive(watch);
        } else if (watch.connection.isReading(watch.namespace())) {
            leaveBehind(watch, watch.cursor);
        } else {
            enter(
                    watch,
                    watch.cursor,
                    namespace -> sharedLanes.computeIfAbsent(namespace, _ -> new Lane(null, namespace)));
        }
    }

    private void enter(Watch watch, long revision, Function<String, Lane> laneOf) {
        takeOut(watch);
        watch.cursor = Math.max(watch.cursor, revision);
        watch.connection.behind.add(watch);
        if (watch.credit <= 0) {
            watch.phase = Watch.Phase.PARKED;
        } else {
            Lane lane = laneOf.apply(watch.namespace());
            watch.phase = Watch.Phase.BEHIND;
            watch.lane = lane;
            lane.add(watch);
            schedule(lane);
        }
    }

    /** Switches the live watches of a namespace to the history, which ends those that have missed events. */
    void leaveAllBehind(String namespace) {
        live.all(namespace).forEach(watch -> leaveBehind(watch, dispatched));
    }

    /** Lets a watch wait for its turn to get the rest of its initial state. */
    void queueForState(Watch watch) {
        takeOut(watch);
        watch.phase = Watch.Phase.QUEUED;
        states.add(watch);
    }

    void dropState(Watch watch) {
        if (watch.initial != null) {
            watch.initial = null;
            states.remove(watch);
        }
    }

    void addCredit(Watch watch, long more) {
        watch.addCredit(more);
        if (watch.phase == Watch.Phase.PARKED && watch.credit > 0) {
            leaveBehind(watch, watch.cursor);
        }
    }

    private void takeOut(Watch watch) {
        if (watch.phase == Watch.Phase.LIVE) {
            live.remove(watch);
        } else if (watch.lane != null) {
            watch.lane.remove(watch);
            schedule(watch.lane); // its turn removes it if it is empty
            watch.lane = null;
        }
    }

    /** The revision up to which a watch that is not live has got all events. */
    static long positionOf(Watch watch) {
        return watch.lane != null ? watch.lane.positionOf(watch) : watch.cursor;
    }

    private void schedule(Lane lane) {
        rota.add(lane);
        wantTurn.run();
    }

    /** Gives turns again to the lanes of a connection that has room again. */
    void resume(WatchConnection connection) {
        connection.lanes.values().forEach(this::schedule);
    }

    /** Applies new rights, and ends the watches whose clients may not watch any more. */
    void reviseRights(long revision, Access access) {
        for (WatchConnection connection : connections) {
            for (Watch watch : new ArrayList<>(connection.watches.values())) {
                Refused denied = watch.revise(revision, access, selection -> reselect(watch, selection));
                if (denied != null) {
                    end(watch, denied);
                }
            }
        }
    }

    private void reselect(Watch watch, Selection selection) {
        WatchIndex index = watch.lane != null ? watch.lane.reading : live;
        boolean wasIndexed = index.remove(watch);
        watch.selection = selection;
        if (wasIndexed) {
            index.add(watch);
            wantTurn.run(); // the apply thread may not have seen the watch meanwhile
        }
    }

    // ---- the end

    void end(Watch watch, Refused why) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        refuse(watch.connection, watch.id, why);
        forget(watch);
    }

    void forget(Watch watch) {
        takeOut(watch);
        dropState(watch);
        watch.phase = Watch.Phase.ENDED;
        watch.connection.behind.remove(watch);
        if (watch.connection.watches.remove(watch.id, watch)) {
            watchCount.decrementAndGet();
            bytes -= watch.bytes();
        }
    }

    void refuse(WatchConnection connection, long id, Refused why) {
        counters.countRefusal(why.code());
        V1.Ended.Builder ended = V1.Ended.newBuilder().setWatch(id).setRefused(ResultCodec.encode(why));
        if (why.code() == ErrorCode.COMPACTED || why.code() == ErrorCode.UNAVAILABLE) {
            ended.addAllMembers(members); // a new client has not had a progress message yet
        }
        connection.send(V1.WatchReply.newBuilder().setEnded(ended).build());
    }
}
