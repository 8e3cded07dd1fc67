package io.whatnot.core.engine.waits;

import io.whatnot.core.model.Blocker;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Query;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Waits.Period;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.Applied;
import io.whatnot.core.state.QueueEvent;
import io.whatnot.core.state.State;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.rules.Viewer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the waits that this node applies, and answers queries about them. Thread-safe. A query holds the lock only to
 * copy references, and does its work without it.
 *
 * <p>Waits that still go on are not stored: a query reads them from the state. A node that has just started records
 * nothing until it has caught up, because it can't know the time of day of the entries that it replays.
 *
 * <p>The state machine emits a {@code QueueEvent} when a wait ends, or a lease that a request has waited for. This
 * class keeps these outside the state.
 */
public final class WaitHistory {
    /** The share of the bytes that is for the positions of waiting requests, and the size of one. */
    private static final int POSITIONS_SHARE = 16;

    private static final int POSITION_BYTES = 96;

    private final String node;
    private final InstantSource wallClock;
    private final long shelvesBytesMax;
    private final long positionsMax;
    private final Periods recoveries = new Periods(Period.Kind.RECOVERY);
    private final Periods leaderless = new Periods(Period.Kind.NO_LEADER);
    private final Periods gaps = new Periods(Period.Kind.NOT_RECORDED);
    /** The position on arrival of the requests that wait now. */
    private final Map<LeaseId, Long> positions = new HashMap<>();

    private Shelves shelves;
    private TimeOfDay timeOfDay = new TimeOfDay();
    /** The state after the last recorded entry. So a wait is either in the state or on the shelves. */
    private State state;

    private boolean hasKnownLeader;
    private long sinceEpochMillis;
    private long appliedEpochMillis;

    /**
     * Creates an empty history.
     *
     * @param node names this node in answers
     */
    public WaitHistory(String node, State state, long bytesMax, InstantSource wallClock) {
        this.node = node;
        this.state = state;
        this.wallClock = wallClock;
        this.shelvesBytesMax = bytesMax - bytesMax / POSITIONS_SHARE;
        this.positionsMax = bytesMax / POSITIONS_SHARE / POSITION_BYTES;
        this.shelves = new Shelves(shelvesBytesMax);
        this.sinceEpochMillis = wallClock.millis();
        this.appliedEpochMillis = sinceEpochMillis;
    }

    /**
     * Records an entry.
     *
     * @param isReplayed whether the node has not caught up since its start
     */
    public synchronized void applied(Applied applied, State after, boolean isReplayed) {
        advanceTo(after, isReplayed);
        if (isReplayed || (applied.queueEvents().isEmpty() && after.locks().waitingCount() == 0)) {
            return;
        }
        for (Result result : applied.results()) {
            if (result instanceof Result.Queued queued && positions.size() < positionsMax) {
                positions.putIfAbsent(queued.id(), queued.position());
            }
        }
        long now = applied.timeMillis();
        Span released = null;
        for (QueueEvent event : applied.queueEvents()) {
            if (event instanceof QueueEvent.LeaseEnded ended) {
                released = Span.of(ended, now);
                shelve(released, Math.max(released.since(), ended.awaitedSinceMillis()));
            } else if (event instanceof QueueEvent.WaitEnded ended) {
                shelve(spanOf(ended, now, released), ended.request().sinceMillis());
            }
        }
    }

    private void shelve(Span span, long waitedSinceMillis) {
        shelves.add(span, timeOfDay.of(span.until()) - timeOfDay.of(waitedSinceMillis));
    }

    /** @param released the lease that ended last in this entry. A query checks whether it blocked the request */
    private Span spanOf(QueueEvent.WaitEnded ended, long now, @Nullable Span released) {
        WaitingRequest request = ended.request();
        List<Span> holders = new ArrayList<>(ended.holders().size() + 1);
        if (released != null && ended.outcome() == WaitOutcome.GRANTED) {
            holders.add(released);
        }
        for (Blocker holder : ended.holders()) {
            holders.add(Span.of(holder, request.namespace(), now));
        }
        Long position = positions.remove(request.id());
        return Span.of(
                request,
                ended.actor(),
                now,
                new Span.Waited(request.arrival(), ended.outcome(), position == null ? 0 : position, holders));
    }

    /** Continues from a state whose entries were not recorded, such as that of a snapshot. */
    public synchronized void skippedTo(State after, boolean isReplayed) {
        boolean isRewound = after.timeMillis() < timeOfDay.latest();
        if (isRewound) { // the recorded cluster times will come again
            shelves = new Shelves(shelvesBytesMax);
            timeOfDay = new TimeOfDay();
        }
        positions.clear();
        gaps.set(!isReplayed, appliedEpochMillis);
        advanceTo(after, isReplayed || isRewound);
        gaps.set(false, appliedEpochMillis);
    }

    private void advanceTo(State after, boolean startsAnew) {
        long now = wallClock.millis();
        state = after;
        appliedEpochMillis = now;
        sinceEpochMillis = startsAnew ? now : sinceEpochMillis;
        timeOfDay.applied(after.timeMillis(), now);
        if (startsAnew) {
            recoveries.dropOngoing(); // a replayed recovery may have ended long ago
        }
        recoveries.set(after.isRecovering(), now);
    }

    /** Notes whether this node knows a leader. Without one, requests wait before they reach a queue. */
    public synchronized void leaderIsKnown(boolean isKnown) {
        long now = wallClock.millis();
        if (isKnown && !hasKnownLeader) {
            hasKnownLeader = true;
            sinceEpochMillis = now;
        }
        leaderless.set(!isKnown && hasKnownLeader, now);
    }

    /** Answers a query with what the viewer may see. The caller has checked that the viewer may ask. */
    public Result.Waits answer(Query.Waits query, Viewer viewer) {
        return new WaitReport(copy(), query, viewer).answer();
    }

    private synchronized Recording copy() {
        long now = wallClock.millis();
        List<Period> periods = new ArrayList<>(timeOfDay.unknown());
        List.of(recoveries, leaderless, gaps).forEach(each -> periods.addAll(each.until(now)));
        return new Recording(
                node,
                state,
                shelves.spans(),
                shelves.losses(),
                new HashMap<>(positions),
                periods,
                new TimeOfDay(timeOfDay),
                sinceEpochMillis,
                now);
    }
}
