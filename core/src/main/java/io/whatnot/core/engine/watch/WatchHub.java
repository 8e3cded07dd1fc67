package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.engine.base.HeapBudget;
import io.whatnot.core.engine.read.CatchUp;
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
 * <p>The apply thread adds an entry's effects to the {@link EventQueue}, and itself sends only a few events to a few watches. The hub's
 * own thread does the rest, never at the same time. That thread wakes if a watch may match, or to store a batch of events.
 *
 * <p>The hub works in short turns. Each turn first stores all queued events in the {@link Histories}, and sends them to the live watches
 * within a {@link LiveBudget}. Then it runs a share of the clients' {@linkplain WatchCalls calls}, and serves a share of the watches
 * that are {@linkplain WatchCatchUp behind}. So a crowd of watches falls behind on its own, and delays the others by one turn. If the
 * history no longer covers a watch's position, the watch ends with COMPACTED. Events are never skipped silently.
 *
 * <p>All events of a revision are sent together, whatever their size. So a watch's credit, a connection's buffer and the {@link
 * SendWindow} can be exceeded by at most one revision.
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
    private final SerialExecutor executor;

    private final OpenWatches watches;
    private final Delivery delivery;
    private final WatchCatchUp catchingUp;
    private final WatchCalls calls;

    private final EventQueue queue;
    /** Everything up to this revision is in the queue, or has been taken from it. */
    private volatile long added;

    private final AtomicBoolean turnWanted = new AtomicBoolean();

    /** The number of watches that are behind, and their largest lag, as of the last progress notification. */
    private volatile int behindCount;

    private volatile long revisionsBehind;

    private Scheduler.@Nullable Timer progressTimer;

    public WatchHub(
            String clusterName,
            LongSupplier clusterId,
            NamespaceStateMachine machine,
            Histories.Bounds history,
            HeapBudget heap,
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
        this.executor = new SerialExecutor(executor, 1); // the watches of keys share the thread
        this.watches = new OpenWatches(counters, this::wantTurn);
        SendWindow window = new SendWindow(heap.unreadEventBytes(), scheduler, this.executor, watches::resume);
        this.delivery = new Delivery(watches, window);
        this.catchingUp = new WatchCatchUp(watches, histories, delivery, window, scheduler, counters);
        WatchStarts starts = new WatchStarts(
                watches,
                histories,
                this.executor,
                machine,
                heap.watchBytes(),
                scheduler,
                catchUp,
                accessGate,
                counters);
        this.calls =
                new WatchCalls(clusterName, watches, starts, window, unread, this.executor, this::wantTurn, counters);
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
        return watches.count() <= AT_ONCE_WATCHES_MAX && queue.isShort() && executor.runIfIdle(this::tellAll);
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
            if (watches.live.hasMatching(event)) {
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
        if (!turnWanted.get() && turnWanted.compareAndSet(false, true)) {
            executor.execute(this::turn);
        }
    }

    // ---- on the hub's thread: dispatching events

    private void turn() {
        turnWanted.set(false);
        tellAll();
        boolean hasCalls = calls.serve();
        if (catchingUp.serve() || hasCalls) {
            wantTurn();
        }
    }

    /** Stores the queued events and sends them to the live watches. Those that arrive meanwhile are left for the next turn. */
    private void tellAll() {
        long upTo = added; // read before polling: all events up to this revision are already queued
        LiveBudget budget = new LiveBudget();
        for (EventQueue.Item next = queue.poll();
                next != null;
                next = watches.dispatched > upTo ? null : queue.poll()) {
            switch (next) {
                case EventQueue.Gap gap -> startAgain(gap.take());
                case EventQueue.Entry entry -> tell(entry, budget);
            }
        }
        watches.dispatched = Math.max(watches.dispatched, upTo);
    }

    private void tell(EventQueue.Entry entry, LiveBudget budget) {
        try {
            dispatch(store(entry), entry.accessChanges(), budget);
            watches.dispatched = Math.max(watches.dispatched, entry.revision());
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.error("revision {} could not be sent to watches: all watches start again", entry.revision(), bug);
            counters.count(Counter.OBSERVER_FAILURES);
            startAgain(entry.revision());
        }
    }

    /** Adds an entry to the histories, and returns what the live watches may need of it, in order. */
    private List<Histories.Dispatch> store(EventQueue.Entry entry) {
        for (String namespace : entry.lost()) {
            histories.skipTo(namespace, entry.revision());
            watches.leaveAllBehind(namespace);
        }
        List<Histories.Dispatch> stored = histories.add(entry.events(), entry.dropped());
        int others = stored.size();
        for (KeyRevision keys : entry.keys()) {
            histories.addKeys(keys);
            if (keys.isTooLarge()) {
                watches.leaveAllBehind(keys.namespace());
            } else if (watches.live.hasAny(keys.namespace())) {
                stored.add(new Histories.Dispatch(keys.namespace(), RecentKeyRevisions.changesOf(keys)));
            }
        }
        if (others > 0 && stored.size() > others) {
            stored.sort(Comparator.comparingLong(dispatch -> dispatch.changes().revision()));
        }
        return stored;
    }

    /** Sends an entry's events to the live watches. A change of rights already applies to its own revision. */
    private void dispatch(List<Histories.Dispatch> added, List<Applied.AccessChange> accessChanges, LiveBudget budget) {
        int next = 0;
        for (Applied.AccessChange change : accessChanges) {
            for (; next < added.size() && added.get(next).changes().revision() < change.revision(); next++) {
                deliver(added.get(next), budget);
            }
            watches.reviseRights(change.revision(), change.access());
        }
        for (; next < added.size(); next++) {
            deliver(added.get(next), budget);
        }
    }

    private void deliver(Histories.Dispatch dispatch, LiveBudget budget) {
        delivery.deliver(watches.live, dispatch.namespace(), dispatch.changes(), budget);
    }

    /** Restarts the histories, because events up to {@code revision} are missing on this node. */
    private void startAgain(long revision) {
        State state = machine.state();
        watches.reviseRights(state.revision(), state.access());
        histories.restart(revision);
        watches.live.namespaces().forEach(watches::leaveAllBehind);
        watches.dispatched = Math.max(watches.dispatched, revision);
    }

    /** Sends progress to every connection. Schedules the next run first, in case this run fails. */
    private void progress() {
        scheduleProgress();
        tellAll();
        checkBehind();
        watches.states.tick();
        State state = machine.state();
        for (WatchConnection connection : watches.connections) {
            StreamFailure expiry = Greeting.expiry(connection.peer, scheduler, state);
            if (expiry != null) {
                connection.end(expiry);
            } else if (connection.hasRoom() && !connection.watches.isEmpty()) {
                V1.Progress.Builder progress = V1.Progress.newBuilder()
                        .setRevision(watches.dispatched)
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

    /** Counts the watches that are behind, and ends those whose initial state has expired. */
    private void checkBehind() {
        int count = 0;
        long oldest = watches.dispatched;
        for (WatchConnection connection : watches.connections) {
            for (Watch watch : List.copyOf(connection.behind)) {
                if (watch.initial != null) {
                    catchingUp.expireState(watch);
                } else if (watch.phase != Watch.Phase.WAITING) {
                    count++;
                    oldest = Math.min(oldest, OpenWatches.positionOf(watch));
                }
            }
        }
        behindCount = count;
        revisionsBehind = watches.dispatched - oldest;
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
        WatchConnection connection = new WatchConnection(sink, peer, clusterId, counters);
        executor.execute(() -> {
            watches.connections.add(connection);
            if (progressTimer == null) {
                scheduleProgress();
            }
        });
        return connection;
    }
}
