package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.rules.TtlBounds;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Keeps the {@linkplain State#longestTtlMillis longest ttl} of the state in the record of an elastic cluster. The record
 * rises before a longer ttl is shared, and falls only after the state's bounds have fallen.
 */
final class RecordedTtl {
    private final NamespaceStateMachine machine;

    /** The term in which this node serves; 0 if it does not, and its state may be old. */
    private long term;
    /** What the record is known to have in this term; 0 if unknown. */
    private long keptMillis;

    RecordedTtl(NamespaceStateMachine machine) {
        this.machine = machine;
    }

    /** This node serves in this term; with 0, it has ceased to. */
    synchronized void serveIn(long term) {
        this.term = term;
        keptMillis = 0;
    }

    /** Whether the record may differ from what the state needs. */
    synchronized boolean isOutdated() {
        return keptMillis != wantedMillis(machine.state());
    }

    private static long wantedMillis(State state) {
        return Math.max(TtlBounds.USUAL_MILLIS, state.longestTtlMillis());
    }

    /**
     * Makes the record follow the state. Call again only after {@code told} has run.
     *
     * @param told receives the revision up to which the record covers all sessions; 0 if that is not certain
     */
    void follow(RecordKeeper keeper, LongConsumer told) {
        State state;
        long inTerm;
        CompletableFuture<Boolean> kept;
        synchronized (this) { // so that a state of one term is not written in a later one
            state = machine.state();
            inTerm = term;
            if (inTerm == 0 || keptMillis == wantedMillis(state)) {
                kept = CompletableFuture.completedFuture(inTerm != 0);
            } else {
                keptMillis = 0; // a write that fails may still have taken effect
                kept = keeper.keepTtl(wantedMillis(state));
            }
        }
        var unused = kept.whenComplete((isKept, failure) -> {
            boolean covers = failure == null && isKept && noteKept(inTerm, wantedMillis(state));
            told.accept(covers && !state.isRecovering() ? state.revision() : 0);
        });
    }

    private synchronized boolean noteKept(long inTerm, long millis) {
        if (term == inTerm) {
            keptMillis = millis;
        }
        return term == inTerm;
    }
}
