package io.whatnot.core.engine.watch;

import io.whatnot.core.engine.base.AccessGate;
import io.whatnot.core.engine.base.Answer;
import io.whatnot.core.engine.base.Counters;
import io.whatnot.core.engine.base.Counters.Counter;
import io.whatnot.core.engine.read.CatchUp;
import io.whatnot.core.engine.read.HeldStates;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;

/** Checks new watches, and gives them their first position. Used by the hub's thread. */
final class WatchStarts {
    /** The maximum number of watches per connection. */
    static final int WATCHES_MAX = 10_000;

    private final OpenWatches watches;
    private final Histories histories;
    private final Turns turns;
    private final NamespaceStateMachine machine;
    private final HeldStates heldStates;
    private final CatchUp catchUp;
    private final AccessGate accessGate;
    private final Counters counters;

    WatchStarts(
            OpenWatches watches,
            Histories histories,
            Turns turns,
            NamespaceStateMachine machine,
            HeldStates heldStates,
            CatchUp catchUp,
            AccessGate accessGate,
            Counters counters) {
        this.watches = watches;
        this.histories = histories;
        this.turns = turns;
        this.machine = machine;
        this.heldStates = heldStates;
        this.catchUp = catchUp;
        this.accessGate = accessGate;
        this.counters = counters;
    }

    void start(WatchConnection connection, long id, V1.StartWatch start) {
        Watch running = connection.watches.get(id);
        if (running != null) {
            watches.end(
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
            watches.refuse(connection, id, Answer.refusal(e));
            return;
        }
        if (connection.watches.size() >= WATCHES_MAX) {
            watches.refuse(
                    connection,
                    id,
                    new Refused(
                            ErrorCode.RESOURCE_EXHAUSTED,
                            "the connection has " + WATCHES_MAX
                                    + " watches, which is the limit; stop some of them first"));
            return;
        }
        watches.add(watch);
        // If this node has not reached the epoch of `after`, it is only behind: wait instead of reporting COMPACTED.
        long least = Math.max(start.getMinRevision(), Revision.startOf(Revision.epochOf(start.getAfter())));
        if (catchUp.has(least)) {
            begin(watch, start);
        } else {
            catchUp.whenApplied(
                    least,
                    state -> turns.executor().execute(() -> begin(watch, start)),
                    () -> turns.executor().execute(() -> watches.end(watch, catchUp.refusal(least))));
        }
    }

    /** Starts the watch, once this node has applied the revision that the watch requires. */
    private void begin(Watch watch, V1.StartWatch start) {
        if (watch.phase == Watch.Phase.ENDED) {
            return;
        }
        turns.tellAll().run(); // so that the histories are as new as the state, or newer
        State state = machine.state();
        Refused denied = accessGate.isClosed(state)
                ? (Refused) Answer.accessAwaited().result()
                : watch.revise(state.revision(), state.access());
        if (denied != null) {
            watches.end(watch, denied);
            return;
        }
        long after = start.getAfter() != 0 || start.getFromBeginning() ? start.getAfter() : state.revision();
        if (Revision.epochOf(after) != Revision.epochOf(state.revision())) {
            watches.end(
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
        turns.wantTurn().run();
    }
}
