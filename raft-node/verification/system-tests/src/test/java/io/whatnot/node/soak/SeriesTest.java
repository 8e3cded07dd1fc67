package io.whatnot.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeriesTest {
    private static boolean grows(Gauge gauge, IntToDoubleFunction value) {
        return grows(gauge, false, value);
    }

    private static boolean grows(Gauge gauge, boolean rejoins, IntToDoubleFunction value) {
        List<Series.Sample> samples = IntStream.range(0, 300)
                .mapToObj(i -> new Series.Sample(20L * i, Map.of(gauge, value.applyAsDouble(i))))
                .toList();
        List<Series.Levels> levels = new Series("instance", rejoins, samples).levels();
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
        assertThat(grows(Gauge.HEAP, true, refilling)).isFalse();
        assertThat(grows(Gauge.HEAP, true, i -> refilling.applyAsDouble(i) + i * 0.03))
                .isTrue();
    }

    /** gRPC keeps a refused connection until its keep-alive is over, and a faster machine tries more of them. */
    @Test
    void memoryThatIsFreedAgainIsNoGrowthAndHidesNone() {
        IntToDoubleFunction connecting = i -> 61 + (i > 200 && i % 3 > 0 ? 5 : 0);
        assertThat(grows(Gauge.HEAP, connecting)).isFalse();
        assertThat(grows(Gauge.HEAP, i -> connecting.applyAsDouble(i) + i * 0.03))
                .isTrue();
    }

    /** A sample can come just after a pause, before the connections are back. */
    @Test
    void aShortDipIsNoGrowthAndHidesNone() {
        assertThat(grows(Gauge.OPEN_FILES, i -> i == 150 ? 170 : 183)).isFalse();
        assertThat(grows(Gauge.OPEN_FILES, i -> i == 250 ? 170 : 183 + Math.floor(i / 30.0)))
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
