package io.whatnot.core.engine.keys;

import io.whatnot.core.engine.base.Greeting;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.KeyChange;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.KeyRevision;
import io.whatnot.core.state.State;
import io.whatnot.core.state.keys.KeyHistory;
import io.whatnot.core.state.keys.KeySpace;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SerialExecutor;
import io.whatnot.core.wire.StreamFailure;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the changes of a key namespace to the watches on this node.
 *
 * <p>A watch is a position in the history. It has no queue, so a client that does not read costs no memory: its watches
 * fall behind, and end as compacted if the history moves past them. The apply thread only adds to the {@link KeyFeed}.
 * All else happens on one thread, in short turns, because native watches share that thread. A turn sends the live
 * watches one batch ({@link KeyDispatch}), and then serves one stream after the other: its calls ({@link
 * KeyWatchCalls}), its watches that are behind, and its progress. So progress never overtakes changes.
 */
final class KeyWatchHub {
    private static final Logger LOG = LoggerFactory.getLogger(KeyWatchHub.class);

    /** The interval between progress reports to a quiet watch that wants them. */
    static final long PROGRESS_MILLIS = 5_000;

    /** How long a call waits for this node to catch up. */
    static final long WAIT_MILLIS_MAX = 5_000;

    /** A stream that needs a leader ends after this many election time-outs without one. */
    static final int ELECTIONS_WITHOUT_LEADER = 3;

    private static final long TICK_MILLIS = 250;

    /** The most calls, and progress reports, of one stream before the next stream is served. */
    private static final int SERVED_MAX = 256;

    private final String namespace;
    private final Supplier<State> state;
    private final ToldRevision told;
    private final Supplier<@Nullable Refused> obstacle;
    private final Scheduler scheduler;
    private final Executor executor;
    private final long leaderlessNanosMax;

    private final KeyFeed feed;
    private final KeyWatchQuota quota;
    private final KeyWatches watches;
    private final KeyDispatch dispatch;
    private final KeyWatchCalls calls;

    private final Queue<KeyWatcher> announced = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isTurnWanted = new AtomicBoolean();
    private final AtomicBoolean isTickDue = new AtomicBoolean();
    private volatile boolean hasWatchers;
    private volatile boolean knowsLeader = true;
    private volatile long leaderLostNanos;
    private volatile boolean isClosed;

    /** The streams whose first call waits for this node. */
    private final Set<KeyWatcher> waiting = new LinkedHashSet<>();
    /** The view that the current batch belongs to, while that is on its way. */
    private KeyFeed.@Nullable View sending;
    /** The revision that created the namespace that the watches belong to. */
    private long createdRevision;

    private boolean isTicking;
    private long ticks;

    /**
     * A hub without streams, which costs nothing until it has one.
     *
     * @param obstacle why the node must not show its state now; null if it may
     * @param bytesMax the memory for watches. Waiting calls, and changes on their way, may each take half as much
     */
    KeyWatchHub(
            String namespace,
            Supplier<State> state,
            ToldRevision told,
            Supplier<@Nullable Refused> obstacle,
            Scheduler scheduler,
            Executor executor,
            long electionTimeoutMillis,
            long bytesMax) {
        this.namespace = namespace;
        this.state = state;
        this.told = told;
        this.obstacle = obstacle;
        this.scheduler = scheduler;
        this.executor = new SerialExecutor(executor, 1);
        this.leaderlessNanosMax = TimeUnit.MILLISECONDS.toNanos(ELECTIONS_WITHOUT_LEADER * electionTimeoutMillis);
        this.feed = new KeyFeed(bytesMax / 2);
        this.quota = new KeyWatchQuota(bytesMax);
        this.watches = new KeyWatches(quota);
        this.dispatch = new KeyDispatch(watches, feed);
        this.calls = new KeyWatchCalls(namespace, watches, quota);
    }

    // ---- from any thread

    /** Opens a stream. If it needs a leader and this node knows none, it ends at once. */
    KeyWatchStream open(KeyCaller caller, KeyWatchSink sink) {
        KeyWatcher watcher = new KeyWatcher(
                caller, sink, quota, () -> Math.max(told.get(), state.get().revision()), this::announce);
        if (caller.needsLeader() && !knowsLeader) {
            watcher.refuse(KeyService.NO_LEADER);
        }
        announce(watcher);
        return watcher;
    }

    int watchCount() {
        return watches.count();
    }

    void leaderIsKnown(boolean isKnown) {
        if (knowsLeader && !isKnown) {
            leaderLostNanos = scheduler.nanoTime();
        }
        knowsLeader = isKnown;
    }

    boolean hasLostLeader() {
        return !knowsLeader && scheduler.nanoTime() - leaderLostNanos >= leaderlessNanosMax;
    }

    /** Ends all streams. */
    void close() {
        isClosed = true;
        wakeForWatchers();
    }

    private void announce(KeyWatcher watcher) {
        if (watcher.isAnnounced.compareAndSet(false, true)) {
            announced.add(watcher);
            wantTurn();
        }
    }

    // ---- from the apply thread

    /** An entry was applied. */
    void applied(State now, Applied applied) {
        if (hasWatchers) {
            List<KeyChange> changes = new ArrayList<>();
            for (KeyRevision keys : applied.keyRevisions()) {
                if (keys.namespace().equals(namespace)) {
                    changes.addAll(keys.changes());
                }
            }
            feed.add(now, changes);
        } else {
            feed.skipTo(now);
        }
        wakeForWatchers();
    }

    /** The node has a state whose entries it has not reported, such as a snapshot. */
    void restored(State now) {
        feed.skipTo(now);
        wakeForWatchers();
    }

    private void wakeForWatchers() {
        if (hasWatchers) {
            wantTurn();
        }
    }

    private void wantTurn() {
        if (isTurnWanted.compareAndSet(false, true)) {
            executor.execute(this::turn);
        }
    }

    // ---- on the hub's thread

    private void turn() {
        isTurnWanted.set(false);
        boolean hasMore;
        try {
            hasMore = work();
        } catch (RuntimeException | AssertionError bug) {
            LOG.error("the watches of namespace {} failed: their streams end", namespace, bug);
            sending = null;
            hasMore = false;
            watches.allWatchers().forEach(watcher -> watches.end(watcher, KeyWatches.failure(bug)));
        }
        watches.endTurn();
        if (hasMore) {
            wantTurn();
        }
    }

    /** Returns whether work is left. */
    private boolean work() {
        Refused closed = obstacle.get();
        if (sending == null) {
            takeAnnounced(); // first, so that the apply thread reports every state after the view
        }
        KeyFeed.View view = sending != null ? sending : feed.view(state.get());
        KeySpace space = view.state().keys().space(namespace);
        if (sending == null) {
            follow(view.state(), space, closed);
        }
        if (space != null) {
            sending = view;
            if (!dispatch.sendBatch(view, space.history())) {
                return true;
            }
            sending = null;
        }
        if (isTickDue.getAndSet(false)) {
            tick(view.state(), closed);
        }
        watches.ready.addAll(waiting);
        waiting.clear();
        watches.beginServing();
        while (!watches.ready.isEmpty() && !watches.isTurnOver()) {
            KeyWatcher watcher = watches.ready.iterator().next();
            watches.ready.remove(watcher);
            KeyHistory history = space == null || closed != null ? null : space.history();
            watches.guarded(watcher, () -> serve(watcher, view.state(), history));
        }
        return !watches.ready.isEmpty()
                || !announced.isEmpty()
                || dispatch.dispatched() < feed.view(view.state()).state().revision();
    }

    private void takeAnnounced() {
        for (KeyWatcher watcher = announced.poll(); watcher != null; watcher = announced.poll()) {
            watcher.isAnnounced.set(false);
            if (watcher.isClosed() || watcher.refusal() != null) {
                watches.end(watcher, watcher.refusal());
                watches.guarded(watcher, watcher::reportGone);
            } else {
                watches.watchers.add(watcher);
                watches.ready.add(watcher);
            }
        }
        hasWatchers = !watches.watchers.isEmpty();
        if (hasWatchers && !isTicking && !isClosed) {
            isTicking = true;
            scheduler.schedule(TICK_MILLIS, () -> {
                isTickDue.set(true);
                wantTurn();
            });
        }
    }

    /** Ends the streams and watches that can't go on in a new state. */
    private void follow(State now, @Nullable KeySpace space, @Nullable Refused closed) {
        Refused over = isClosed ? unavailable("this node is stopping; use another one") : null;
        over = over == null && now.isRecovering() ? now.recoveringRefusal() : over;
        Refused broken = over != null ? over : closed != null ? closed : breakBefore(now, space);
        if (over != null || (broken != null && watches.count() > 0)) {
            for (KeyWatcher watcher : watches.allWatchers()) {
                if (over != null || !watcher.watches.isEmpty()) {
                    watches.end(watcher, broken);
                }
            }
        }
        if (watches.count() == 0) {
            dispatch.skipTo(now.revision());
            createdRevision = space == null ? 0 : createdRevision(now);
        }
        calls.reviseRights(now.access(), dispatch.dispatched());
    }

    /** Why a state does not continue what the watches have seen; null if it does. */
    private @Nullable Refused breakBefore(State now, @Nullable KeySpace space) {
        if (watches.count() == 0) {
            return null;
        }
        if (Revision.epochOf(now.revision()) != Revision.epochOf(dispatch.dispatched())) {
            return unavailable("the cluster lost its state and restarted in epoch " + now.epoch()
                    + "; read the keys again, and then watch them");
        }
        return space == null || createdRevision(now) != createdRevision
                ? unavailable("namespace " + namespace + " was dropped; read the keys again, and then watch them")
                : null;
    }

    private long createdRevision(State now) {
        return now.elements().closest(namespace, AbsolutePath.ROOT).element().createRevision();
    }

    /**
     * Does a part of what a stream waits for.
     *
     * @param history null if this node can't serve watches now
     */
    private void serve(KeyWatcher watcher, State now, @Nullable KeyHistory history) {
        long revision = dispatch.dispatched();
        watches.worked(1);
        boolean hasMore = false;
        int left = SERVED_MAX;
        for (KeyWatcher.Call call = watcher.firstCall();
                call != null && !hasMore && hasRoom(watcher);
                call = watcher.firstCall()) {
            if (history == null || call.revision() > revision) {
                waiting.add(watcher);
                break;
            }
            watcher.removeFirstCall();
            calls.run(watcher, call, now.access(), history, revision);
            hasMore = --left == 0;
        }
        if (history != null && !watcher.behind.isEmpty() && hasRoom(watcher)) {
            dispatch.catchUp(watcher, history);
            hasMore |= !watcher.behind.isEmpty();
        }
        if (watcher.isProgressAsked && hasRoom(watcher)) {
            calls.answerProgress(watcher, revision);
        }
        for (left = SERVED_MAX; watcher.progressDue > 0 && left > 0 && hasRoom(watcher); left--) {
            calls.notifyNext(watcher, revision);
        }
        if (hasMore || left == 0) {
            watches.ready.add(watcher);
        }
    }

    private static boolean hasRoom(KeyWatcher watcher) {
        return !watcher.isClosed() && watcher.sink.hasRoom();
    }

    /** Ends the streams whose time is up, and makes progress due. */
    private void tick(State now, @Nullable Refused closed) {
        isTicking = false;
        wantTurn(); // which schedules the next tick
        boolean isProgressDue = ++ticks % (PROGRESS_MILLIS / TICK_MILLIS) == 0;
        boolean lacksLeader = hasLostLeader();
        for (KeyWatcher watcher : watches.allWatchers()) {
            StreamFailure expiry = closed == null ? Greeting.expiry(watcher.caller.peer(), scheduler, now) : null;
            if (expiry != null) {
                watches.end(watcher, new Refused(ErrorCode.UNAUTHENTICATED, expiry.message()));
            } else if (lacksLeader && watcher.caller.needsLeader()) {
                watches.end(watcher, KeyService.NO_LEADER);
            } else if (waiting.contains(watcher) && ++watcher.ticksWaited >= WAIT_MILLIS_MAX / TICK_MILLIS) {
                watches.end(watcher, closed != null ? closed : tooFarBehind(now));
            } else if (isProgressDue && !watcher.wantingProgress.isEmpty()) {
                watcher.progressDue = watcher.wantingProgress.size();
                watches.ready.add(watcher);
            }
        }
    }

    private Refused tooFarBehind(State now) {
        return now.keys().space(namespace) == null
                ? unavailable("the namespace " + namespace + " is being created; try again")
                : unavailable("this node has not applied revision " + told.get() + " within " + WAIT_MILLIS_MAX
                        + " ms; use another node");
    }

    private static Refused unavailable(String message) {
        return new Refused(ErrorCode.UNAVAILABLE, message);
    }
}
