package io.whatnot.client.internal.watch;

import io.whatnot.client.Outcome;
import io.whatnot.client.WatchListener;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.ClientFuture;
import io.whatnot.client.internal.ClientLock.DeferredActions;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.time.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A watch that goes on over reconnects. Whole revisions are handed to its own serial executor, and credit for more is
 * given when the listener has dealt with them: a slow listener slows the node down, for this watch alone.
 */
final class ClientSubscription implements WatchSubscription {
    /** How many bytes may be on their way to the listener. */
    static final long CREDIT_BYTES = 1 << 20;

    private final Logger log;
    final WatchSpec spec;
    private final WatchStream watches;
    private final WatchListener listener;
    private final Executor callbacks;
    /** Calls the listener. */
    private final Executor executor;

    private final CompletableFuture<Revision> started = new CompletableFuture<>();
    private volatile long delivered;
    private volatile boolean closed;
    /** Bytes that the listener has dealt with, and that are not reported yet. Only calls of the listener use it. */
    private long dealtWith;

    // Guarded.
    @Nullable
    WatchConnection connection;
    /** Its number on its connection. */
    long id;
    /** Everything up to this revision has been handed to the executor; 0 before anything was heard. */
    long cursor;
    /** Whether the node where it is has said that it has taken the watch in. What a node said before is not about it. */
    private boolean taken;
    /** Whether the initial state is still to come. */
    boolean wantsState;
    /** Whether that is because some events are lost: those after this revision. */
    boolean resyncing;
    /** Nodes that no longer remember what comes after the cursor. */
    final Set<String> forgetful = new HashSet<>();

    private long lostAfter;
    /** Whether a node has said where it starts. That may be revision 0, in a new cluster. */
    private boolean hasStart;

    private List<ElementView> state = new ArrayList<>();
    private List<WatchEvent> revision = new ArrayList<>();
    private long bytes;
    /** What may be given once that much was dealt with; below 0 after a revision that was larger than all credit. */
    private long creditOwed;
    /** Bytes that were handed to the executor, and that the listener has not dealt with. */
    private long outstanding;

    /**
     * A watch that is nowhere yet.
     *
     * @param callbacks where futures are completed
     * @param calls where the listener is called, one call at a time
     */
    ClientSubscription(
            Logger log,
            WatchStream watches,
            WatchSpec spec,
            WatchListener listener,
            Executor callbacks,
            Executor calls) {
        this.log = log;
        this.watches = watches;
        this.spec = spec;
        this.listener = listener;
        this.callbacks = callbacks;
        this.executor = calls;
        this.wantsState = spec.initialState();
        this.cursor = spec.after();
    }

    /**
     * What starts it, or starts it again, at some node. What was heard in part is forgotten.
     *
     * @param seen the newest revision that the client has seen
     */
    V1.StartWatch startMessage(long seen) {
        if (!wantsState && hasStart && cursor == 0) {
            resync(); // no message says "after revision 0": it would say "after whatever is there by now"
        }
        taken = false;
        state = new ArrayList<>();
        revision = new ArrayList<>();
        bytes = 0;
        long room = CREDIT_BYTES - outstanding;
        creditOwed = Math.min(0, room);
        long least = resyncing ? Math.max(seen, lostAfter) : seen;
        return spec.start(wantsState, cursor, least, Math.max(0, room)).build();
    }

    /** Whoever waits for the start is told when no node has taken the watch in by then; the watch itself goes on. */
    void startsWithin(long millis, Scheduler scheduler, List<String> endpoints) {
        Scheduler.Timer timer = scheduler.schedule(
                millis,
                () -> started.completeExceptionally(new WhatnotException(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOT_APPLIED,
                        "no node has started the watch of " + spec.path() + " within "
                                + ReadableDuration.ofMillis(millis) + "; the client keeps trying at "
                                + String.join(", ", endpoints))));
        started.whenComplete((at, failure) -> timer.cancel());
    }

    // ---- what is heard

    void started(V1.Started message, DeferredActions deferred) {
        taken = true;
        if (!wantsState) {
            cursor = Math.max(cursor, message.getAfter());
            long at = cursor;
            hasStart = true;
            deferred.add(() -> executor.execute(() -> {
                reached(at);
                started.complete(new Revision(at));
            }));
        }
    }

    /** Whether a state of that revision would be older than what was delivered already. */
    boolean isBehind(long revision) {
        return resyncing && revision < lostAfter;
    }

    void state(Revision at, List<ElementView> part, long size, boolean last, DeferredActions deferred) {
        if (!wantsState) {
            throw new IllegalArgumentException("a state that nobody asked for");
        }
        state.addAll(part);
        bytes += size;
        if (!last) {
            // The state is gathered here whatever it takes, so credit for its parts is given at once.
            deferred.add(() -> watches.credit(this, size));
            bytes -= size;
            return;
        }
        List<ElementView> whole = state;
        state = new ArrayList<>();
        Revision before = new Revision(lostAfter);
        boolean resynced = resyncing;
        resyncing = false;
        wantsState = false;
        hasStart = true;
        cursor = at.value();
        hand(at, deferred, () -> {
            if (resynced) {
                tell(() -> listener.resynced(before, at));
            }
            tell(() -> listener.initialState(at, whole));
            started.complete(at);
        });
    }

    void events(Revision at, List<WatchEvent> part, long size, boolean last, DeferredActions deferred) {
        if (wantsState) {
            throw new IllegalArgumentException("events before the state that they follow");
        }
        bytes += size;
        if (!last) {
            revision.addAll(part);
            return;
        }
        List<WatchEvent> whole = part; // shared with other watches, for most revisions come in one frame
        if (!revision.isEmpty()) {
            revision.addAll(part);
            whole = revision;
            revision = new ArrayList<>();
        }
        List<WatchEvent> all = whole;
        if (at.value() <= cursor) { // heard before, from another node
            long again = bytes;
            bytes = 0;
            deferred.add(() -> watches.credit(this, again));
            return;
        }
        cursor = at.value();
        forgetful.clear();
        hand(at, deferred, () -> tell(() -> listener.events(at, all)));
    }

    void progress(long revision, DeferredActions deferred) {
        if (taken && !wantsState && revision > cursor) {
            cursor = revision;
            forgetful.clear();
            deferred.add(() -> executor.execute(() -> reached(revision)));
        }
    }

    /** No node remembers what comes after the cursor: what is there now, and then on. */
    void resync() {
        forgetful.clear();
        if (!wantsState) {
            lostAfter = cursor;
            resyncing = true;
            wantsState = true;
        }
    }

    void end(WhatnotException why, DeferredActions deferred) {
        deferred.add(() -> executor.execute(() -> {
            started.completeExceptionally(why);
            tell(() -> listener.ended(why));
            closed = true;
        }));
    }

    /** Has the listener told, and then gives credit for as much again. */
    private void hand(Revision at, DeferredActions deferred, Runnable telling) {
        long size = bytes;
        bytes = 0;
        outstanding += size;
        deferred.add(() -> executor.execute(() -> {
            if (!closed) { // what has not been told must not count as told: the next watch may go on from there
                telling.run();
                delivered = Math.max(delivered, at.value());
            }
            dealtWith += size;
            if (dealtWith >= CREDIT_BYTES / 4) { // small amounts are saved up
                watches.dealtWith(this, dealtWith);
                dealtWith = 0;
            }
        }));
    }

    /** Everything up to there has been told, unless the watch was closed and its listener is told nothing any more. */
    private void reached(long revision) {
        if (!closed) {
            delivered = Math.max(delivered, revision);
            tell(() -> listener.progress(new Revision(revision)));
        }
    }

    private void tell(Runnable telling) {
        if (closed) { // perhaps by the call before
            return;
        }
        try {
            telling.run();
        } catch (Throwable e) { // whatever it is, the watch goes on
            log.error("the listener of a watch of {} in {} failed", spec.path(), spec.namespace(), e);
        }
    }

    /** How much credit to give now, after so much more was dealt with. */
    long creditDue(long size) {
        outstanding -= size;
        creditOwed += size;
        if (creditOwed <= 0) {
            return 0;
        }
        long due = creditOwed;
        creditOwed = 0;
        return due;
    }

    // ---- for users

    @Override
    public CompletableFuture<Revision> started() {
        // Its callbacks may block, and hold up neither the listener nor whoever closes the watch.
        return started.isDone() ? started.copy() : ClientFuture.of(started, callbacks);
    }

    @Override
    public Revision position() {
        return new Revision(delivered);
    }

    @Override
    public void close() {
        closed = true;
        watches.stop(this);
        started.completeExceptionally(
                new WhatnotException(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "the watch was closed"));
    }

    /** The client is closed: the application's listeners are not called any more. */
    void over(WhatnotException why, DeferredActions deferred) {
        closed = true;
        deferred.add(() -> {
            started.completeExceptionally(why);
            if (listener instanceof ClosableListener waiting) {
                waiting.clientClosed(why);
            }
        });
    }

    boolean isClosed() {
        return closed;
    }
}
