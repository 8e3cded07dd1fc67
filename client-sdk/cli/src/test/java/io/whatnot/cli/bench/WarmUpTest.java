package io.whatnot.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** When a rate counts as steady. */
final class WarmUpTest {
    @Test
    void aRateThatRisesIsNotSteady() {
        assertThat(WarmUp.isSteady(List.of(100L, 120L, 140L, 160L, 180L, 200L, 220L, 240L)))
                .isFalse();
    }

    @Test
    void aRateThatVariesButDoesNotRiseIsSteady() {
        assertThat(WarmUp.isSteady(List.of(100L, 120L, 90L, 110L, 95L, 115L, 105L, 100L)))
                .isTrue();
    }

    @Test
    void onlyTheLastSecondsCount() {
        assertThat(WarmUp.isSteady(List.of(1L, 2L, 3L, 100L, 100L, 100L, 100L, 100L, 100L, 100L, 100L)))
                .isTrue();
    }

    @Test
    void tooFewSecondsSayNothing() {
        assertThat(WarmUp.isSteady(List.of(100L, 100L, 100L, 100L, 100L, 100L, 100L)))
                .isFalse();
    }

    @Test
    void aClusterThatDoesNotAnswerIsNotSteady() {
        assertThat(WarmUp.isSteady(List.of(0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L))).isFalse();
    }
}
