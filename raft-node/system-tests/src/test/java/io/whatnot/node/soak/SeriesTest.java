package io.whatnot.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeriesTest {
    private static boolean grows(Gauge gauge, IntToDoubleFunction value) {
        List<Series.Sample> samples = IntStream.range(0, 300)
                .mapToObj(i -> new Series.Sample(20L * i, Map.of(gauge, value.applyAsDouble(i))))
                .toList();
        List<Series.Levels> levels = new Series("instance", samples).levels();
        assertThat(levels).extracting(Series.Levels::gauge).containsExactly(gauge);
        return levels.get(0).hasGrown();
    }

    @Test
    void aWarmUpAndALogThatIsCutNowAndThenAreNoGrowth() {
        assertThat(grows(Gauge.HEAP, i -> Math.min(i, 60) + i % 23)).isFalse();
    }

    @Test
    void aSlowLeakShowsBelowALogThatIsCutNowAndThen() {
        assertThat(grows(Gauge.HEAP, i -> 60 + i % 23 + i * 0.03)).isTrue();
    }

    @Test
    void aHistoryThatFillsAgainIsNoGrowthAndHidesNone() {
        IntToDoubleFunction refilling = i -> Math.min(48, (i < 200 ? 18 : 22) + 4 * (i % 15));
        assertThat(grows(Gauge.HEAP, refilling)).isFalse();
        assertThat(grows(Gauge.HEAP, i -> refilling.applyAsDouble(i) + i * 0.03))
                .isTrue();
    }

    @Test
    void aThreadThatStaysAfterEachCrashShows() {
        assertThat(grows(Gauge.THREADS, i -> 40 + Math.floor(i / 15.0))).isTrue();
    }

    @Test
    void latencyMayVaryWithTheMachineButNotKeepRising() {
        assertThat(grows(Gauge.LATENCY, i -> i < 200 ? 1 : 1.9)).isFalse();
        assertThat(grows(Gauge.LATENCY, i -> i * i * 0.001)).isTrue();
    }
}
