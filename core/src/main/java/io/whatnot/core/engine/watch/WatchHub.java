package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.AccessGate;
import io.whatnot.core.engine.Answer;
import io.whatnot.core.engine.Counters;
import io.whatnot.core.engine.Counters.Counter;
import io.whatnot.core.engine.Greeting;
import io.whatnot.core.engine.SerialExecutor;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.engine.watch.EventHistory.Changes;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.ResultCodec;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.NamespaceStateMachine;
import io.whatnot.core.state.State;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to the watches on this node, whether it is a leader, follower or learner.
 *
 * <p>The apply thread only adds an entry's effects to the {@link EventQueue}; the hub's own thread does the rest. That
 * thread wakes if a watch may match, or to store a batch of events in the {@link Histories}. A live watch gets
 * events as entries are applied. A watch falls behind if it has no credit or its connection is full. It then delays no
 * other watch, and is served from the history when there is room again. If the history no longer covers its position,
 * it ends with COMPACTED. Events are never skipped silently.
 *
 * <p>All events of a revision are sent together, whatever their size. So a watch's credit and a connection's buffer
 * limit can be exceeded by at most one revision.
 */
public final class WatchHub {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** The maximum number of watches per connection. */
    static final int WATCHES_MAX = 10_000;

    /** The interval between progress notifications to a connection. */
    private static final long PROGRESS_MILLIS = 500;

    /** The number of revisions read for a watch before other watches get a turn. */
    private static final int TURN = 1_000;
    /** The maximum number of unprocessed frames per connection. */
    private static final int FRAMES_WAITING_MAX = 10_000;

    private final String clusterName;
    private final LongSupplier clusterId;
    private final NamespaceStateMachine machine;
    private final Histories histories;
    private final HeldStates heldStates;
    private final CatchUp catchUp;
    private final AccessGate accessGate;
    private final Counters counters;
    private final Scheduler scheduler;
    private final UnreadBytes unread;
    private final SerialExecutor executor;

    private final EventQueue queue;
    /** Everything up to this revision is in the queue, or has been taken from it. */
    private volatile long added;

    private final AtomicBoolean turnWanted = new AtomicBoolean();

    private final Set<WatchConnection> connections = new LinkedHashSet<>();
    private final WatchIndex<Watch> live = new WatchIndex<>(watch -> watch.changes);
    /** All events up to this revision have been sent to the live watches. */
    private long dispatched;

    private final AtomicInteger watchCount = new AtomicInteger();
    /** The number of watches that are behind, and their largest lag, as of the last progress notification. */
    private volatile int behindCount;

    private volatile long revisionsBehind;
    /** Where clients reach the members of the cluster. */
    private volatile List<String> members = List.of();

    private Scheduler.@Nullable Timer progressTimer;

    public WatchHub(
            String clusterName,
            LongSupplier clusterId,
            NamespaceStateMachine machine,
            Histories.Bounds history,
            HeldStates heldStates,
            CatchUp catchUp,
            AccessGate accessGate,
            Counters counters,
            Scheduler scheduler,
            UnreadBytes unread,
            Executor executor) {
        this.clusterName = clusterName;
        this.clusterId = clusterId;
        this.machine = machine;
        this.histories = new Histories(history);
        this.queue = new EventQueue(history.totalBytesMax() / 2);
        this.heldStates = heldStates;
        this.catchUp = catchUp;
        this.accessGate = accessGate;
        this.counters = counters;
        this.scheduler = scheduler;
        this.unread = unread;
        this.executor = new SerialExecutor(executor);
    }

    /** How many watches there are. */
    public int watchCount() {
        return watchCount.get();
    }

    /** The number of watches that are behind because their clients read too slowly. Updated every half second. */
    public int behindCount() {
        return behindCount;
    }

    /** The lag of the slowest watch, in revisions. Updated every half second. */
    public long revisionsBehind() {
        return revisionsBehind;
    }

    // ---- from the apply thread

    /** An entry was applied. */
    public void applied(Applied applied) {
        long epoch = Revision.epochOf(applied.revision());
        boolean changesAccess = !applied.accessChanges().isEmpty();
        boolean isSilent = applied.events().isEmpty() && applied.dropped().isEmpty() && !changesAccess;
        if (epoch != Revision.epochOf(added)) {
            // Changes sent in an earlier epoch may have been lost, so all watches must restart.
            // Revisions below an elastic epoch's first one are those of another cluster.
            queue.skipTo(isSilent ? applied.revision() : Revision.startOf(epoch));
            wantTurn();
        }
        if (isSilent) {
            added = applied.revision();
            return;
        }
        counters.add(Counter.EVENTS, applied.events().size());
        if (!applied.events().isEmpty() && applied.events().get(0).revision().epoch() != epoch) {
            queue.skipTo(applied.revision()); // the epoch began in the middle of the entry
        } else {
            queue.add(applied);
        }
        added = applied.revision();
        // Order matters: queue first, then check the watches. A watch becomes live first, then checks the queue.
        if (queue.isWorthATurn() || changesAccess || concernsWatches(applied)) {
            wantTurn();
        }
    }

    private boolean concernsWatches(Applied applied) {
        if (live.isEmpty()) {
            return false;
        }
        if (!applied.dropped().isEmpty()) {
            return true;
        }
        for (WatchEvent event : applied.events()) {
            if (live.hasMatching(event.namespace(), event.path(), event.change())) {
                return true;
            }
        }
        return false;
    }

    /** Called when a snapshot has replaced the state. This node does not have the events that it skipped. */
    public void restored(State state) {
        queue.skipTo(state.revision());
        added = state.revision();
        wantTurn();
    }

    private void wantTurn() {
        if (turnWanted.compareAndSet(false, true)) {
            executor.execute(this::turn);
        }
    }

    // ---- on the hub's thread: dispatching events

    private void turn() {
        turnWanted.set(false);
        tellAll();
        new ArrayList<>(connections).forEach(this::catchUp);
    }

    /** Stores all queued events and sends them to the live watches. */
    private void tellAll() {
        long upTo = added; // read before polling: all events up to this revision are already queued
        for (EventQueue.Item next = queue.poll(); next != null; next = queue.poll()) {
            if (next instanceof EventQueue.Gap gap) {
                startAgain(gap.take());
            } else if (next instanceof EventQueue.Entry entry) {
                if (queue.isLong() && !live.isEmpty()) {
                    leaveAllBehind(); // sending many events in batches from the history is faster
                }
                try {
                    dispatch(histories.add(entry.events(), entry.dropped()), entry.accessChanges());
                    dispatched = Math.max(dispatched, entry.revision());
                } catch (RuntimeException | AssertionError | StackOverflowError bug) {
                    LOG.error(
                            "revision {} could not be sent to watches: all watches start again", entry.revision(), bug);
                    counters.count(Counter.OBSERVER_FAILURES);
                    startAgain(entry.revision());
                }
            }
        }
        dispatched = Math.max(dispatched, upTo);
    }

    /** Sends an entry's events to the live watches. A change of rights already applies to its own revision. */
    private void dispatch(List<Histories.Dispatch> added, List<Applied.AccessChange> accessChanges) {
        int next = 0;
        for (Applied.AccessChange change : accessChanges) {
            for (; next < added.size() && added.get(next).changes().revision() < change.revision(); next++) {
                dispatch(live, added.get(next).namespace(), added.get(next).changes());
            }
            reviseRights(change.revision(), change.access());
        }
        for (; next < added.size(); next++) {
            dispatch(live, added.get(next).namespace(), added.get(next).changes());
        }
    }

    /** Ends the watches whose clients may not watch any more. */
    private void reviseRights(long revision, Access access) {
        for (WatchConnection connection : connections) {
            for (Watch watch : new ArrayList<>(connection.watches.values())) {
                Refused denied = watch.revise(revision, access);
                if (denied != null) {
                    end(watch, denied);
                }
            }
        }
    }

    /** Restarts the histories, because events up to {@code revision} are missing on this node. */
    private void startAgain(long revision) {
        State state = machine.state();
        reviseRights(state.revision(), state.access());
        histories.restart(revision);
        leaveAllBehind();
        dispatched = Math.max(dispatched, revision);
    }

    /** Switches all live watches to reading from the history until they have caught up. */
    private void leaveAllBehind() {
        for (WatchConnection connection : connections) {
            for (Watch watch : connection.watches.values()) {
                if (watch.phase == Watch.Phase.LIVE) {
                    leaveBehind(live, watch, Math.max(watch.cursor, dispatched));
                }
            }
        }
        wantTurn();
    }

    private static void leaveBehind(WatchIndex<Watch> from, Watch watch, long cursor) {
        from.remove(watch.namespace, watch.path, watch.recursive, watch);
        watch.phase = Watch.Phase.BEHIND;
        watch.cursor = cursor;
        watch.connection.behind.add(watch);
    }

    /**
     * Sends the changes of one namespace and revision to the matching watches. Watches without room are removed from
     * the index and fall behind.
     */
    private void dispatch(WatchIndex<Watch> to, String namespace, Changes changes) {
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

    // ---- on the hub's thread: watches that are not live

    /** Runs one turn of catching up for the connection's watches that are behind. */
    private void catchUp(WatchConnection connection) {
        if (connection.behind.isEmpty() || !connection.hasRoom()) {
            return;
        }
        tellAll(); // completes the history; live watches must not wait for watches that are behind
        Map<String, List<Watch>> ready = new LinkedHashMap<>();
        for (Watch watch : new ArrayList<>(connection.behind)) {
            if (watch.phase == Watch.Phase.STATE) {
                guarded(List.of(watch), () -> sendState(watch));
            }
            if (watch.phase == Watch.Phase.BEHIND && watch.hasRoom()) {
                ready.computeIfAbsent(watch.namespace, n -> new ArrayList<>()).add(watch);
            }
        }
        ready.forEach((namespace, watches) -> guarded(watches, () -> sendHistory(connection, namespace, watches)));
    }

    private void guarded(List<Watch> watches, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.error("{} watches failed, the first at path {}", watches.size(), watches.get(0).path, bug);
            counters.count(Counter.OBSERVER_FAILURES);
            watches.forEach(this::compact);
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
        EventHistory history = histories.of(namespace);
        while (!index.isEmpty() && connection.hasRoom()) {
            List<Watch> reading = new ArrayList<>();
            index.all(namespace, reading::add);
            long reached =
                    reading.stream().mapToLong(watch -> watch.cursor).min().orElseThrow();
            EventHistory.Reader reader = history == null ? null : history.after(reached);
            for (int i = 0; i < TURN && connection.hasRoom(); i++) {
                Changes next = reader == null ? null : reader.next();
                if (next == null) {
                    index.all(namespace, this::goLive);
                    return;
                }
                dispatch(index, namespace, next);
                reached = next.revision();
            }
            reading.clear();
            index.all(namespace, reading::add); // excludes watches that had no room
            for (Watch watch : reading) {
                if (watch.cursor <= reached) {
                    leaveBehind(index, watch, reached);
                }
            }
            wantTurn();
        }
    }

    private void goLive(Watch watch) {
        watch.phase = Watch.Phase.LIVE;
        watch.connection.behind.remove(watch);
        live.add(watch.namespace, watch.path, watch.recursive, watch);
        if (!queue.isEmpty()) { // the apply thread may not have seen this watch
            wantTurn();
        }
    }

    private void compact(Watch watch) {
        counters.count(Counter.WATCHES_COMPACTED);
        long oldest = histories.floor(watch.namespace);
        end(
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
            end(
                    watch,
                    new Refused(
                            ErrorCode.VIEW_EXPIRED,
                            "the initial state was not read within " + HeldStates.HELD_MILLIS / 1000
                                    + " s, or too many are being read at once; start the watch again"));
            return;
        }
        while (watch.hasRoom()) {
            if (initial.sendPart(watch)) {
                dropState(watch);
                watch.phase = Watch.Phase.BEHIND;
                return;
            }
        }
        initial.hold();
    }

    private static void dropState(Watch watch) {
        if (watch.initial != null) {
            watch.initial.release();
            watch.initial = null;
        }
    }

    private void end(Watch watch, Refused why) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        refuse(watch.connection, watch.id, why);
        forget(watch);
    }

    private void forget(Watch watch) {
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

    /** Sends progress to every connection. Schedules the next run first, in case this run fails. */
    private void progress() {
        scheduleProgress();
        tellAll();
        countBehind();
        State state = machine.state();
        for (WatchConnection connection : connections) {
            StreamFailure expiry = Greeting.expiry(connection.peer, scheduler, state);
            if (expiry != null) {
                connection.end(expiry);
            } else if (connection.hasRoom() && !connection.watches.isEmpty()) {
                V1.Progress.Builder progress = V1.Progress.newBuilder()
                        .setRevision(dispatched)
                        .setTime(state.timeMillis())
                        .addAllBehind(connection.behind.stream()
                                .map(watch -> watch.id)
                                .toList());
                List<String> endpoints = members;
                if (!endpoints.equals(connection.toldMembers)) {
                    progress.addAllMembers(endpoints);
                    connection.toldMembers = endpoints;
                }
                connection.send(V1.WatchReply.newBuilder().setProgress(progress).build());
            }
        }
    }

    private void countBehind() {
        int count = 0;
        long oldest = dispatched;
        for (WatchConnection connection : connections) {
            for (Watch watch : connection.behind) {
                if (watch.phase == Watch.Phase.BEHIND) {
                    count++;
                    oldest = Math.min(oldest, watch.cursor);
                }
            }
        }
        behindCount = count;
        revisionsBehind = dispatched - oldest;
    }

    private void scheduleProgress() {
        progressTimer = connections.isEmpty()
                ? null
                : scheduler.schedule(PROGRESS_MILLIS, () -> executor.execute(this::progress));
    }

    /** Sets the members' endpoints, so that watch-only clients can also reconnect if the nodes they know are gone. */
    public void membersAre(List<String> endpoints) {
        members = endpoints;
    }

    // ---- from clients

    /** A client has opened a watch stream. */
    public FrameListener<V1.WatchFrame> open(FrameStream<V1.WatchReply> stream, Peer peer) {
        WatchConnection connection = new WatchConnection(
                stream, peer, clusterId, counters, unread, itself -> executor.execute(() -> catchUp(itself)));
        executor.execute(() -> {
            connections.add(connection);
            if (progressTimer == null) {
                scheduleProgress();
            }
        });
        return new FrameListener<>() {
            private final AtomicInteger framesWaiting = new AtomicInteger();
            private boolean greeted;

            @Override
            public void frame(V1.WatchFrame frame) {
                if (framesWaiting.incrementAndGet() > FRAMES_WAITING_MAX) {
                    connection.cutOff(new StreamFailure(
                            StreamFailure.Kind.PROTOCOL,
                            "more than " + FRAMES_WAITING_MAX + " frames are waiting to be processed"));
                    return;
                }
                greeted = greeted || Greeting.accept(frame.hasHello(), frame.getHello(), clusterName, stream, counters);
                if (!greeted) {
                    return;
                }
                executor.execute(() -> {
                    framesWaiting.decrementAndGet();
                    frame.getCallsList().forEach(call -> call(connection, call));
                });
            }

            @Override
            public void ready() {
                connection.ready();
            }

            @Override
            public void closed(StreamFailure why) {
                connection.closed();
                executor.execute(() -> {
                    connections.remove(connection);
                    new ArrayList<>(connection.watches.values()).forEach(WatchHub.this::forget);
                });
            }
        };
    }

    private void call(WatchConnection connection, V1.WatchCall call) {
        if (connection.leavesAnswersUnread()) {
            connection.cutOff(new StreamFailure(
                    StreamFailure.Kind.TOO_SLOW, "the client starts watches and does not read the answers"));
        }
        if (connection.isCutOff() || !connections.contains(connection)) {
            return;
        }
        switch (call.getKindCase()) {
            case START -> start(connection, call.getWatch(), call.getStart());
            case CREDIT -> {
                Watch watch = connection.watches.get(call.getWatch());
                if (watch != null) {
                    watch.addCredit(call.getCredit());
                    catchUpLater(connection);
                }
            }
            case STOP -> {
                Watch watch = connection.watches.get(call.getWatch());
                if (watch != null) {
                    forget(watch);
                }
            }
            case KIND_NOT_SET -> counters.count(Counter.MALFORMED_CALLS);
        }
    }

    /** Schedules one catch-up after all queued frames, however many of them add credit. */
    private void catchUpLater(WatchConnection connection) {
        if (!connection.catchUpWanted) {
            connection.catchUpWanted = true;
            executor.execute(() -> {
                connection.catchUpWanted = false;
                catchUp(connection);
            });
        }
    }

    private void start(WatchConnection connection, long id, V1.StartWatch start) {
        Watch running = connection.watches.get(id);
        if (running != null) {
            end(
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
            refuse(connection, id, Answer.refusal(e));
            return;
        }
        if (connection.watches.size() >= WATCHES_MAX) {
            refuse(
                    connection,
                    id,
                    new Refused(
                            ErrorCode.RESOURCE_EXHAUSTED,
                            "the connection has " + WATCHES_MAX
                                    + " watches, which is the limit; stop some of them first"));
            return;
        }
        connection.watches.put(id, watch);
        connection.behind.add(watch);
        watchCount.incrementAndGet();
        // If this node has not reached the epoch of `after`, it is only behind: wait instead of reporting COMPACTED.
        long least = Math.max(start.getMinRevision(), Revision.startOf(Revision.epochOf(start.getAfter())));
        if (catchUp.has(least)) {
            begin(watch, start);
        } else {
            catchUp.whenApplied(
                    least,
                    state -> executor.execute(() -> begin(watch, start)),
                    () -> executor.execute(() -> end(watch, catchUp.refusal(least))));
        }
    }

    /** Starts the watch, once this node has applied the revision that the watch requires. */
    private void begin(Watch watch, V1.StartWatch start) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        tellAll(); // so that the histories are as new as the state, or newer
        State state = machine.state();
        Refused denied = accessGate.isClosed(state)
                ? (Refused) Answer.accessAwaited().result()
                : watch.revise(state.revision(), state.access());
        if (denied != null) {
            end(watch, denied);
            return;
        }
        long after = start.getAfter() != 0 || start.getFromBeginning() ? start.getAfter() : state.revision();
        if (Revision.epochOf(after) != Revision.epochOf(state.revision())) {
            end(
                    watch,
                    new Refused(
                            ErrorCode.COMPACTED,
                            "revision " + after + " is not in the epoch of this node's revision " + state.revision(),
                            new Detail.Oldest(new Revision(histories.floor(watch.namespace)))));
            return;
        }
        watch.cursor = after;
        if (start.getInitialState()) {
            watch.phase = Watch.Phase.STATE;
            watch.initial = new InitialState(state, watch, heldStates);
        } else {
            watch.phase = Watch.Phase.BEHIND;
        }
        watch.connection.send(V1.WatchReply.newBuilder()
                .setStarted(V1.Started.newBuilder().setWatch(watch.id).setAfter(watch.cursor))
                .build());
        wantTurn();
    }

    private void refuse(WatchConnection connection, long id, Refused why) {
        counters.countRefusal(why.code());
        V1.Ended.Builder ended = V1.Ended.newBuilder().setWatch(id).setRefused(ResultCodec.encode(why));
        if (why.code() == ErrorCode.COMPACTED || why.code() == ErrorCode.UNAVAILABLE) {
            ended.addAllMembers(members); // a new client has not had a progress message yet
        }
        connection.send(V1.WatchReply.newBuilder().setEnded(ended).build());
    }
}
