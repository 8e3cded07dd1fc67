package io.whatnot.core.engine.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.VirtualScheduler;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Secret;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.state.State;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** States that are held on to for listings. */
final class HeldStatesTest {
    private final NamespaceStateMachine machine = new NamespaceStateMachine();

    private State next() {
        Secret secret = new Secret(0, machine.state().revision() + 1);
        machine.apply(new Entry(
                1, List.of(new Request(0, 0, 0, List.of(), "", new SessionCommand.Open(secret, 10_000, "")))));
        return machine.state();
    }

    @Test
    void whatAnotherNodeHoldsUnderItsNameIsNeverTakenForWhatThisOneDoes() {
        HeldStates here = new HeldStates(new VirtualScheduler());
        for (int i = 0; i < HeldStates.HELD_MAX; i++) {
            here.hold(next());
        }
        HeldStates elsewhere = new HeldStates(new VirtualScheduler());
        for (int i = 0; i < HeldStates.HELD_MAX; i++) {
            assertThat(here.get(elsewhere.hold(next()))).isNull();
        }
    }

    @Test
    void eachHeldStateHasANameOfItsOwn() {
        HeldStates heldStates = new HeldStates(new VirtualScheduler());
        State same = next();
        long one = heldStates.hold(same);
        long two = heldStates.hold(same);

        heldStates.release(one);

        assertThat(heldStates.get(one)).isNull();
        assertThat(heldStates.get(two)).isSameAs(same);
    }
}
