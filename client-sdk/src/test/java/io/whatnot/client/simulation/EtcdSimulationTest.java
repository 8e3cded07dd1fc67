package io.whatnot.client.simulation;

import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.TestSize;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The world of etcd's clients; {@code scripts/checks/simulate --etcd} runs more of it. */
final class EtcdSimulationTest {
    private static final int SEEDS = TestSize.of("simulation.etcd", 1, 30);
    private static final int FAULTS = TestSize.of("simulation.faults", 6, EtcdSimulator.FAULTS_OF_A_SEED);

    @Test
    void whatIsPromisedToEtcdClientsHoldsUnderFaults(TestInfo test) {
        Seeds.of(test)
                .run(
                        SEEDS,
                        (seed, steps) -> SeedRun.ofEtcdWorld(seed, FAULTS)
                                .failure()
                                .ifPresent(words -> {
                                    throw new AssertionError(words);
                                }));
    }
}
