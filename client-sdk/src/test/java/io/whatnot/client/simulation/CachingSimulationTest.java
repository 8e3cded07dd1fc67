package io.whatnot.client.simulation;

import io.whatnot.core.testing.Seeds;
import io.whatnot.core.testing.TestSize;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The world of cached leases; {@code scripts/checks/simulate --caching} runs more of it. */
final class CachingSimulationTest {
    private static final int SEEDS = TestSize.of("simulation.caching", 1, 50);

    @Test
    void whatIsPromisedOfCachingHoldsUnderFaults(TestInfo test) {
        Seeds.of(test)
                .run(
                        SEEDS,
                        (seed, steps) -> SeedRun.ofCachingWorld(seed, CachingSimulator.ROUNDS_OF_A_SEED)
                                .failure()
                                .ifPresent(words -> {
                                    throw new AssertionError(words);
                                }));
    }
}
