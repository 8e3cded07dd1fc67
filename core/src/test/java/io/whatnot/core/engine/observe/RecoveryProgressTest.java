package io.whatnot.core.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.Entry;
import io.whatnot.core.model.ReadableDuration;
import io.whatnot.core.model.Request;
import io.whatnot.core.state.commands.NamespaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecoveryProgressTest {
    private final NamespaceStateMachine machine = new NamespaceStateMachine();
    private final List<String> log = new ArrayList<>();
    private final RecoveryProgress progress = new RecoveryProgress(log::add);

    private void apply(long timeMillis, Request... requests) {
        machine.apply(new Entry(timeMillis, List.of(requests)));
        progress.applied(machine.state());
    }

    private long leftMillis() {
        return RecoveryProgress.leftMillis(machine.state(), machine.state().timeMillis());
    }

    @Test
    void withoutARecoveryThereIsNoLineAndNoTick() {
        apply(1);

        assertThat(log).isEmpty();
        assertThat(leftMillis()).isZero();
        assertThat(RecoveryProgress.nextTickMillis(machine.state())).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void ticksKeepTheTimeLeftFreshAndTheLogTellsOfBeginningMinutesAndEnd() {
        apply(1, new Request(0, 0, 0, List.of(), "", new ClusterCommand.Epoch(7, 1 << 18)));
        long totalMillis = leftMillis();
        assertThat(log)
                .singleElement()
                .asString()
                .contains("epoch 7", ReadableDuration.ofMillis(totalMillis) + " more");

        while (machine.state().isRecovering()) {
            long before = leftMillis();
            apply(RecoveryProgress.nextTickMillis(machine.state()));
            assertThat(before - leftMillis()).isBetween(1L, Math.max(1_000, before / 100));
        }

        assertThat(log.subList(1, log.size() - 1))
                .hasSize(4)
                .allSatisfy(line -> assertThat(line).contains("whatnot admin end-recovery"));
        assertThat(log).last().asString().startsWith("The recovery has ended.");
    }
}
