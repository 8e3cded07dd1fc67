package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HeapGaugeTest {
    private final AtomicLong nanos = new AtomicLong(-5);
    private final HeapGauge gauge = new HeapGauge(0, true, () -> 0, Runnable::run, nanos::get);

    private boolean after(long seconds, int percent) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        return gauge.isCollectionDue(percent);
    }

    @Test
    void aHeapThatStaysFullIsCollectedEverLessOften() {
        assertThat(after(0, 85)).isFalse();
        assertThat(after(4, 85)).isFalse();
        assertThat(after(1, 85)).isTrue();
        assertThat(after(29, 85)).isFalse();
        assertThat(after(1, 85)).isTrue();
        assertThat(after(59, 85)).isFalse();
        assertThat(after(1, 85)).isTrue();
    }

    @Test
    void requestsShareAMeasurementForTwentyMilliseconds() {
        Object first = gauge.now();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(19));
        assertThat(gauge.now()).isSameAs(first);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        assertThat(gauge.now()).isNotSameAs(first);
    }

    @Test
    void aHeapWithRoomIsLeftToTheJvm() {
        assertThat(after(0, 79)).isFalse();
        assertThat(after(100, 79)).isFalse();
        assertThat(after(1, 90)).isFalse();
        assertThat(after(1, 70)).isFalse();
        assertThat(after(4, 90)).isFalse();
    }
}
