package io.whatnot.compare.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FiguresTest {
    private static final long SECOND = 1_000_000_000;

    private final Figures figures = new Figures();

    @Test
    void aRatioIsTheMedianOfTheRatiosOfTheRounds() {
        round(100, 200, 300);
        round(400, 200, 400);
        round(200, 200, 800);

        assertThat(figures.tableOfTurns())
                .contains("| transactions a second: " + Scenario.OWNERS.title
                        + " | 10.00 | 200 | 200 | 400 | 3.00 (1.00 to 4.00) | 2.00 (1.50 to 4.00) |");
    }

    @Test
    void thereIsNoRatioAgainstAProviderThatSentNoStatement() {
        round(100, 200, 400);

        assertThat(figures.tableOfTurns())
                .contains("| statements per transaction: " + Scenario.OWNERS.title
                        + " | 4.00 | 0.100 | 0.000 | 0.050 | 0.50 (0.50 to 0.50) |  |");
    }

    @Test
    void staleReadsIncludeTheWarmUpOfTheirWorkload() {
        round(100, 200, 400);
        figures.add(Scenario.OWNERS_WARM_UP, Provider.INFINISPAN, new Turn(SECOND, 1, 0, 5, 2));

        assertThat(figures.tableOfTurns())
                .contains("| stale reads: items, with the warm-up | 0 of 50 | 0 of 50 |")
                .contains("| stale reads: owners, with the warm-up | 0 of 10 | 2 of 15 |");
    }

    private void round(long infinispan, long release, long whatnot) {
        for (Scenario scenario : Scenario.values()) {
            if (!scenario.isWarmUp()) {
                figures.add(scenario, Provider.NONE, new Turn(SECOND, 10, 40, 10, 0));
                figures.add(scenario, Provider.INFINISPAN, new Turn(SECOND, infinispan, 10, 10, 0));
                figures.add(scenario, Provider.RELEASE, new Turn(SECOND, release, 0, 10, 0));
                figures.add(scenario, Provider.WHATNOT, new Turn(SECOND, whatnot, 20, 10, 0));
            }
        }
    }
}
