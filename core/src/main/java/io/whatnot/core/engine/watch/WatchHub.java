package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.KeyRevision;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SerialExecutor;
import io.whatnot.core.wire.FrameListener;
import io.whatnot.core.wire.FrameStream;
import io.whatnot.core.wire.Peer;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.UnreadBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to the watches on this node, whether it is a leader, follower or learner.
 *
 * <p>The apply thread adds an entry's effects to the {@link EventQueue}, and itself sends only a few events to a few
 * watches. The hub's own thread does the rest, never at the same time. That thread wakes if a watch may match, or to
 * store a batch of events in the {@link Histories}. A live watch gets
 * events as entries are applied. A watch falls behind if it has no credit or its connection is full. It then delays no
 * other watch, and is served from the history when there is room again. If the history no longer covers its position,
 * it ends with COMPACTED. Events are never skipped silently.
 *
 * <p>All events of a revision are sent together, whatever their size. So a watch's credit and a connection's buffer
 * limit can be exceeded by at most one revision.
 *
 * <p>This class dispatches events and sends progress. {@link WatchCalls} takes the clients' calls, {@link WatchStarts}
 * starts their watches, and {@link WatchCatchUp} serves the watches that are behind.
 */
public final class WatchHub {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    /** The interval between progress notifications to a connection. */
    private static final long PROGRESS_MILLIS = 500;

    private static final int AT_ONCE_WATCHES_MAX = 16;

    private final LongSupplier clusterId;
    private final NamespaceStateMachine machine;
    private final Histories histories;
    private final Counters counters;
    private final Scheduler scheduler;
    private final UnreadBytes unread;
    private final SerialExecutor executor;

    private final OpenWatches watches;
    private final WatchCatchUp catchingUp;
    private final WatchCalls calls;

    private final EventQueue queue;
    /** Everything up to this revision is in the queue, or has been taken from it. */
    private volatile long added;

    private final AtomicBoolean turnWanted = new AtomicBoolean();

    /** All events up to this revision have been sent to the live watches. */
    private long dispatched;

    /** The number of watches that are behind, and their largest lag, as of the last progress notification. */
    private volatile int behindCount;

    private volatile long revisionsBehind;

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
        this.clusterId = clusterId;
        this.machine = machine;
        this.histories = new Histories(history);
        this.queue = new EventQueue(history.totalBytesMax() / 2);
        this.counters = counters;
        this.scheduler = scheduler;
        this.unread = unread;
        this.executor = new SerialExecutor(executor);
        this.watches = new OpenWatches(counters);
        Turns turns = new Turns(this.executor, this::tellAll, this::wantTurn, () -> !queue.isEmpty());
        this.catchingUp = new WatchCatchUp(watches, histories, turns, counters);
        WatchStarts starts =
                new WatchStarts(watches, histories, turns, machine, heldStates, catchUp, accessGate, counters);
        this.calls = new WatchCalls(clusterName, watches, starts, catchingUp, this.executor, counters);
    }

    /** How many watches there are. */
    public int watchCount() {
        return watches.count();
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
        boolean isSilent = applied.events().isEmpty()
                && applied.keyRevisions().isEmpty()
                && applied.dropped().isEmpty()
                && !changesAccess;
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
        if (hasEventsBefore(epoch, applied)) {
            queue.skipTo(applied.revision()); // the epoch began in the middle of the entry
        } else {
            queue.add(applied);
        }
        added = applied.revision();
        // Order matters: queue first, then check the watches. A watch becomes live first, then checks the queue.
        if (queue.isWorthATurn() || changesAccess || (concernsWatches(applied) && !toldAtOnce())) {
            wantTurn();
        }
    }

    /** A few events for a few watches take less time on this thread than it takes to wake the hub's. */
    private boolean toldAtOnce() {
        return watches.count() <= AT_ONCE_WATCHES_MAX
                && queue.isShort()
                && executor.runIfIdle(() -> {
                    tellAll();
                    if (watches.connections.stream().anyMatch(connection -> !connection.behind.isEmpty())) {
                        wantTurn();
                    }
                });
    }

    private static boolean hasEventsBefore(long epoch, Applied applied) {
        List<KeyRevision> keys = applied.keyRevisions();
        return (!applied.events().isEmpty()
                        && applied.events().get(0).revision().epoch() != epoch)
                || (!keys.isEmpty() && Revision.epochOf(keys.get(0).revision()) != epoch);
    }

    private boolean concernsWatches(Applied applied) {
        if (watches.live.isEmpty()) {
            return false;
        }
        if (!applied.dropped().isEmpty()) {
            return true;
        }
        for (KeyRevision keys : applied.keyRevisions()) {
            if (watches.live.hasAny(keys.namespace())) {
                return true;
            }
        }
        for (WatchEvent event : applied.events()) {
            if (watches.live.hasMatching(event.namespace(), event.path(), event.change())) {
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
        new ArrayList<>(watches.connections).forEach(catchingUp::serve);
    }

    /** Stores all queued events and sends them to the live watches. */
    private void tellAll() {
        long upTo = added; // read before polling: all events up to this revision are already queued
        for (EventQueue.Item next = queue.poll(); next != null; next = queue.poll()) {
            if (next instanceof EventQueue.Gap gap) {
                startAgain(gap.take());
            } else if (next instanceof EventQueue.Entry entry) {
                if (queue.isLong() && !watches.live.isEmpty()) {
                    leaveAllBehind(); // sending many events in batches from the history is faster
                }
                try {
                    dispatch(store(entry), entry.accessChanges());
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

    /** Adds an entry to the histories, and returns what the live watches may need of it, in order. */
    private List<Histories.Dispatch> store(EventQueue.Entry entry) {
        List<Histories.Dispatch> stored = histories.add(entry.events(), entry.dropped());
        int others = stored.size();
        for (KeyRevision keys : entry.keys()) {
            histories.addKeys(keys);
            if (watches.live.hasAny(keys.namespace())) {
                if (keys.isTooLarge()) {
                    leaveAllBehind(); // the history then ends the watches of this namespace
                } else {
                    stored.add(new Histories.Dispatch(keys.namespace(), RecentKeyRevisions.changesOf(keys)));
                }
            }
        }
        if (others > 0 && stored.size() > others) {
            stored.sort(Comparator.comparingLong(dispatch -> dispatch.changes().revision()));
        }
        return stored;
    }

    /** Sends an entry's events to the live watches. A change of rights already applies to its own revision. */
    private void dispatch(List<Histories.Dispatch> added, List<Applied.AccessChange> accessChanges) {
        int next = 0;
        for (Applied.AccessChange change : accessChanges) {
            for (; next < added.size() && added.get(next).changes().revision() < change.revision(); next++) {
                watches.deliver(
                        watches.live,
                        added.get(next).namespace(),
                        added.get(next).changes());
            }
            watches.reviseRights(change.revision(), change.access());
        }
        for (; next < added.size(); next++) {
            watches.deliver(
                    watches.live, added.get(next).namespace(), added.get(next).changes());
        }
    }

    /** Restarts the histories, because events up to {@code revision} are missing on this node. */
    private void startAgain(long revision) {
        State state = machine.state();
        watches.reviseRights(state.revision(), state.access());
        histories.restart(revision);
        leaveAllBehind();
        dispatched = Math.max(dispatched, revision);
    }

    /** Switches all live watches to reading from the history until they have caught up. */
    private void leaveAllBehind() {
        for (WatchConnection connection : watches.connections) {
            for (Watch watch : connection.watches.values()) {
                if (watch.phase == Watch.Phase.LIVE) {
                    OpenWatches.leaveBehind(watches.live, watch, Math.max(watch.cursor, dispatched));
                }
            }
        }
        wantTurn();
    }

    /** Sends progress to every connection. Schedules the next run first, in case this run fails. */
    private void progress() {
        scheduleProgress();
        tellAll();
        countBehind();
        State state = machine.state();
        for (WatchConnection connection : watches.connections) {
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
                List<String> endpoints = watches.members;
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
        for (WatchConnection connection : watches.connections) {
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
        progressTimer = watches.connections.isEmpty()
                ? null
                : scheduler.schedule(PROGRESS_MILLIS, () -> executor.execute(this::progress));
    }

    /** Sets the members' endpoints, so that watch-only clients can also reconnect if the nodes they know are gone. */
    public void membersAre(List<String> endpoints) {
        watches.members = endpoints;
    }

    // ---- from clients

    /** A client has opened a watch stream. */
    public FrameListener<V1.WatchFrame> open(FrameStream<V1.WatchReply> stream, Peer peer) {
        FrameSink sink = new FrameSink(stream);
        return calls.listener(connect(sink, peer), sink, stream);
    }

    /** Starts a watch for code of this node. */
    public WatchControl watch(V1.StartWatch start, Peer peer, WatchSink sink) {
        return calls.start(connect(sink, peer), start);
    }

    private WatchConnection connect(WatchSink sink, Peer peer) {
        WatchConnection connection = new WatchConnection(sink, peer, clusterId, counters, unread);
        executor.execute(() -> {
            watches.connections.add(connection);
            if (progressTimer == null) {
                scheduleProgress();
            }
        });
        return connection;
    }
}
