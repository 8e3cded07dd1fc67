package io.whatnot.client.internal.watch;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientContext;
import io.whatnot.client.internal.base.Problems;
import io.whatnot.client.internal.watch.Position.After;
import io.whatnot.client.internal.watch.Position.NeedsState;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WatchEvent;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch that survives reconnects. It passes each revision to its sink once and whole, and gives the node more credit
 * when the sink has processed them. A slow listener therefore slows only its own watch. Guarded by the client lock.
 */
final class ClientSubscription {
    /** How many bytes may be on their way to the listener. */
    private static final long CREDIT_BYTES = 1 << 20;
    /** After this long without a node, {@code health()} reports the watch. */
    private static final long OUTAGE_SECONDS_MAX = 5;

    enum Phase {
        /** It has no node. */
        WAITING,
        /** A node was asked to start it. That node's progress does not apply to this watch yet. */
        ASKED,
        SERVED,
        /** It was closed, or has ended. */
        OVER
    }

    /** The watch on one node, with what has arrived of the state or of the next revision. */
    private static final class Attempt {
        final WatchConnection connection;
        final long id;
        List<ElementView> elements = new ArrayList<>();
        List<WatchEvent> locks = new ArrayList<>();

        @Nullable
        RevisionPart part;

        /** The credit that is due to the node; negative while the sink holds more than the whole credit. */
        long credit;

        Attempt(WatchConnection connection, long id, long credit) {
            this.connection = connection;
            this.id = id;
            this.credit = credit;
        }
    }

    private record Outage(long sinceNanos, int failures, String reason) {}

    final V1.StartWatch spec;
    final String description;
    final NodeSearch search = new NodeSearch();
    private final ClientContext context;
    private final Backlog backlog;
    private final WatchSink sink;
    private final Problems.Entry health;

    private Phase phase = Phase.WAITING;
    private Position position;
    /** Null unless the phase is ASKED or SERVED. */
    private @Nullable Attempt attempt;
    /** Null while the watch works. */
    private @Nullable Outage outage;

    private boolean started;
    /** Bytes that were passed to the sink, and whose credit has not come back. */
    private long outstandingBytes;
    /** The part of these bytes that the sink is not known to have processed. */
    private long heldBytes;
    /** The part of those about which the sink was not asked yet. */
    private long batchBytes;

    /**
     * Creates a watch that has no node yet.
     *
     * @param description names the watch to its user
     * @param started whether it continues the work of a watch that has started, and so must outlast refusals
     */
    ClientSubscription(
            WatchStream stream,
            V1.StartWatch spec,
            Position position,
            String description,
            boolean started,
            WatchSink sink) {
        this.context = stream.context;
        this.backlog = stream.backlog;
        this.spec = spec;
        this.position = position;
        this.description = description;
        this.started = started;
        this.sink = sink;
        this.outage = new Outage(context.nanoTime(), 0, "no node has answered");
        this.health = context.problems().of(description);
    }

    Phase phase() {
        return phase;
    }

    Position position() {
        return position;
    }

    /** Whether any node has ever accepted the watch. */
    boolean hasStarted() {
        return started;
    }

    // ---- from the client

    /** Asks a node to start the watch, if it is waiting. {@code seen} is the newest revision that the client has seen. */
    void ask(WatchConnection node, long seen) {
        if (phase == Phase.WAITING) {
            if (position instanceof NeedsState && sink.skipsGap()) {
                position = new Position.Now();
            }
            long room = CREDIT_BYTES - outstandingBytes;
            long id = node.start(this, position.start(spec, seen).setCredit(Math.max(0, room)));
            attempt = new Attempt(node, id, Math.min(0, room));
            phase = Phase.ASKED;
        }
    }

    /** Leaves the node, and discards what arrived in part. Returns how often in a row the watch had to leave. */
    int leave(String reason) {
        outage = outage == null
                ? new Outage(context.nanoTime(), 1, reason)
                : new Outage(outage.sinceNanos, outage.failures + 1, reason);
        if (phase != Phase.OVER) {
            detach(Phase.WAITING);
            sink.onLeft(reason);
        }
        return outage.failures;
    }

    private void detach(Phase next) {
        if (attempt != null) {
            attempt.connection.stop(attempt.id);
            attempt = null;
        }
        if (next == Phase.OVER) {
            processed(batchBytes);
            batchBytes = 0;
        }
        phase = next;
    }

    /** Lets a waiting watch continue with the state, because no node has the next events. */
    void resync() {
        if (phase == Phase.WAITING && position instanceof After after) {
            position = new NeedsState(after.revision());
        }
    }

    void newCluster() {
        if (phase != Phase.OVER) {
            leave("the cluster was created anew");
            search.clear();
            position = position.inNewCluster();
            sink.onNewCluster();
        }
    }

    void checkHealth() {
        long seconds = outage == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(context.nanoTime() - outage.sinceNanos);
        if (outage != null
                && !context.start().isAwaited()
                && seconds >= OUTAGE_SECONDS_MAX
                && (phase == Phase.WAITING || phase == Phase.ASKED)) {
            String problem = "has had no node for " + seconds + " s, and keeps trying: " + outage.reason;
            if (health.report(problem)) {
                context.logger(ClientSubscription.class).warn("{} {}", description, problem);
            }
        }
    }

    void end(WhatnotException why) {
        if (phase != Phase.OVER) {
            detach(Phase.OVER);
            // A lambda does not implement ended(), so these may be the only signs.
            context.logger(ClientSubscription.class).warn("{} has ended: {}", description, why.getMessage());
            health.ended(why);
            sink.onEnded(why);
        }
    }

    void close() {
        detach(Phase.OVER);
        health.clear();
    }

    void clientClosed() {
        close();
        sink.onClientClosed();
    }

    // ---- from the node; a watch without a node ignores these

    void accepted(long after) {
        if (phase != Phase.ASKED) {
            return;
        }
        phase = Phase.SERVED;
        started = true;
        search.accepted();
        sink.onAccepted();
        if (!(position instanceof NeedsState)) {
            position = new After(Math.max(position.floor(), after));
            works();
            sink.onProgress(new Revision(position.floor()));
        }
    }

    void state(WatchState part, long bytes, boolean last) {
        Attempt from = attempt;
        if (from == null) {
            return;
        }
        if (!(position instanceof NeedsState)) {
            throw new IllegalArgumentException("a state that nobody asked for");
        }
        from.elements.addAll(part.elements());
        from.locks.addAll(part.locks());
        if (!last) {
            giveCredit(bytes); // the whole state is buffered regardless of its size
            sink.onLoading();
            return;
        }
        WatchState whole = new WatchState(part.at(), from.elements, Collections.unmodifiableList(from.locks));
        from.elements = new ArrayList<>();
        from.locks = new ArrayList<>();
        advance(whole.at().value());
        sink.onState(whole);
        passedOn(bytes);
    }

    void events(Revision at, RevisionPart part, boolean last) {
        Attempt from = attempt;
        if (from == null) {
            return;
        }
        if (position instanceof NeedsState) {
            throw new IllegalArgumentException("events before the state that they follow");
        }
        if (at.value() <= position.floor()) { // already received from another node
            giveCredit(part.bytes);
            return;
        }
        RevisionPart soFar = from.part == null ? part : from.part.plus(part);
        from.part = last ? null : soFar;
        if (last) {
            advance(at.value());
            sink.onEvents(at, soFar.events);
            passedOn(soFar.bytes);
        }
    }

    /** The node has sent everything up to the revision, except to the watches with the given ids. */
    void progress(long revision, Set<Long> behind) {
        if (phase != Phase.SERVED || attempt == null) {
            return;
        }
        if (behind.contains(attempt.id)) {
            if (position instanceof NeedsState) {
                sink.onLoading(); // it may wait for its turn
            }
        } else if (position instanceof After after && revision > after.revision()) {
            advance(revision);
            sink.onProgress(new Revision(revision));
        }
    }

    private void advance(long revision) {
        position = new After(revision);
        search.clear();
        works();
    }

    private void works() {
        outage = null;
        health.clear();
    }

    // ---- credit

    private void passedOn(long bytes) {
        outstandingBytes += bytes;
        heldBytes += bytes;
        batchBytes += bytes;
        backlog.add(bytes);
        if (phase == Phase.OVER || batchBytes >= Math.min(CREDIT_BYTES, backlog.share()) / 4) {
            whenProcessed(() -> {});
        }
    }

    /** Whether it may take no more events, because its sink and those of the other watches hold too many. */
    boolean mustPause() {
        return backlog.hasNoRoomFor(heldBytes);
    }

    /** Runs the task under the lock, when the sink has processed all that it has got. */
    void whenProcessed(Runnable task) {
        long batch = batchBytes;
        batchBytes = 0;
        sink.whenProcessed(() -> context.lock().run(() -> {
            processed(batch);
            task.run();
        }));
    }

    private void processed(long bytes) {
        heldBytes -= bytes;
        backlog.add(-bytes);
        long due = outstandingBytes - heldBytes;
        if (due >= CREDIT_BYTES / 4) {
            outstandingBytes = heldBytes;
            giveCredit(due);
        }
    }

    private void giveCredit(long bytes) {
        if (attempt != null) {
            attempt.credit += bytes;
            if (attempt.credit > 0) {
                attempt.connection.credit(attempt.id, attempt.credit);
                attempt.credit = 0;
            }
        }
    }
}
