package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.access.Access;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections and watches of a node, and the changes of their phases. Used by the hub's thread. */
final class OpenWatches {
    final Set<WatchConnection> connections = new LinkedHashSet<>();
    final WatchIndex<Watch> live = new WatchIndex<>(watch -> watch.changes);
    /** Where clients reach the members of the cluster. */
    volatile List<String> members = List.of();

    private final AtomicInteger watchCount = new AtomicInteger();
    private final Counters counters;

    OpenWatches(Counters counters) {
        this.counters = counters;
    }

    /** The number of watches. Thread-safe. */
    int count() {
        return watchCount.get();
    }

    void add(Watch watch) {
        watch.connection.watches.put(watch.id, watch);
        watch.connection.behind.add(watch);
        watchCount.incrementAndGet();
    }

    void goLive(Watch watch) {
        watch.phase = Watch.Phase.LIVE;
        watch.connection.behind.remove(watch);
        live.add(watch.namespace, watch.path, watch.recursive, watch);
    }

    static void leaveBehind(WatchIndex<Watch> from, Watch watch, long cursor) {
        from.remove(watch.namespace, watch.path, watch.recursive, watch);
        watch.phase = Watch.Phase.BEHIND;
        watch.cursor = cursor;
        watch.connection.behind.add(watch);
    }

    /**
     * Sends the changes of one namespace and revision to the matching watches. Watches without room are removed from
     * the index and fall behind.
     */
    void deliver(WatchIndex<Watch> to, String namespace, Changes changes) {
        if (to.isEmpty()) {
            return;
        }
        boolean single = changes.events().size() == 1; // nearly always: then all watches share the list
        Map<Watch, List<SharedEvent>> matched = new LinkedHashMap<>();
        for (SharedEvent encoded : changes.events()) {
            WatchEvent event = encoded.event;
            to.matching(namespace, event.path(), watch -> {
                if (changes.revision() <= watch.cursor
                        || !watch.changes.contains(event.change())
                        || !watch.mayTell(event.path())) {
                    return;
                }
                if (single) {
                    matched.put(watch, changes.events());
                } else {
                    matched.computeIfAbsent(watch, w -> new ArrayList<>()).add(encoded);
                }
            });
        }
        Map<WatchConnection, Map<RevisionFrames.Selection, List<Watch>>> byConnection = new LinkedHashMap<>();
        matched.forEach((watch, events) -> {
            if (watch.hasRoom()) {
                byConnection
                        .computeIfAbsent(watch.connection, c -> new LinkedHashMap<>())
                        .computeIfAbsent(
                                new RevisionFrames.Selection(events, watch.previousValue), t -> new ArrayList<>())
                        .add(watch);
            } else {
                leaveBehind(to, watch, Math.max(watch.cursor, changes.revision() - 1));
            }
        });
        byConnection.forEach((connection, groups) -> groups.forEach((selection, watches) -> {
            if (connection.hasRoom()) {
                RevisionFrames.send(connection, changes.revision(), selection, watches);
            } else {
                watches.forEach(watch -> leaveBehind(to, watch, Math.max(watch.cursor, changes.revision() - 1)));
            }
        }));
        if (changes.dropped()) {
            List<Watch> over = new ArrayList<>();
            to.all(namespace, over::add);
            over.removeIf(watch -> changes.revision() <= watch.cursor);
            for (Watch watch : over) {
                to.remove(watch.namespace, watch.path, watch.recursive, watch);
                endDropped(watch, changes.revision());
            }
        }
    }

    private void endDropped(Watch watch, long revision) {
        end(
                watch,
                new Refused(
                        ErrorCode.NO_SUCH_NAMESPACE,
                        "namespace " + watch.namespace + " was dropped at revision " + revision));
    }

    /** Ends the watches whose clients may not watch any more. */
    void reviseRights(long revision, Access access) {
        for (WatchConnection connection : connections) {
            for (Watch watch : new ArrayList<>(connection.watches.values())) {
                Refused denied = watch.revise(revision, access);
                if (denied != null) {
                    end(watch, denied);
                }
            }
        }
    }

    void end(Watch watch, Refused why) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        refuse(watch.connection, watch.id, why);
        forget(watch);
    }

    void forget(Watch watch) {
        if (watch.phase == Watch.Phase.LIVE) {
            live.remove(watch.namespace, watch.path, watch.recursive, watch);
        }
        dropState(watch);
        watch.phase = Watch.Phase.ENDED;
        watch.connection.behind.remove(watch);
        if (watch.connection.watches.remove(watch.id, watch)) {
            watchCount.decrementAndGet();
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

    static void dropState(Watch watch) {
        if (watch.initial != null) {
            watch.initial.release();
            watch.initial = null;
        }
    }
}
