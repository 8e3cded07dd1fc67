package io.whatnot.core.engine.leader;

import io.whatnot.core.engine.base.RecordKeeper;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import io.whatnot.core.state.rules.TtlBounds;
import java.util.function.LongConsumer;

/**
 * Keeps the {@linkplain State#longestTtlMillis longest ttl} of the state in the record of an elastic cluster. The record
 * rises before a longer ttl is shared, and falls only after the state's bounds have fallen.
 */
final class RecordedTtl {
    private final NamespaceStateMachine machine;
    private final TermLoop loop;
    /** What the record is known to have; 0 if unknown. */
    private long keptMillis;

    RecordedTtl(NamespaceStateMachine machine, TermLoop loop) {
        this.machine = machine;
        this.loop = loop;
    }

    /** Whether the record may differ from what the state needs. */
    boolean isOutdated() {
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
        State state = machine.state();
        long wanted = wantedMillis(state);
        long covered = state.isRecovering() ? 0 : state.revision();
        if (keptMillis == wanted) {
            told.accept(covered);
            return;
        }
        keptMillis = 0; // a write that fails may still have taken effect
        var _ = keeper.keepTtl(loop.term(), wanted)
                .whenComplete((isKept, failure) -> loop.run(() -> {
                    boolean covers = failure == null && isKept;
                    keptMillis = covers ? wanted : 0;
                    told.accept(covers ? covered : 0);
                }));
    }
}
