package io.whatnot.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"Serial, 8m", "Serial, 32m", "Serial, 64m", "Serial, 128m", "G1, 32m"})
    void aHeapCountsAsNearlyFullBeforeItOverflowsAndNotWhileHalfIsFree(String collector, String initial)
            throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+Use" + collector + "GC",
                        "-Xms" + initial,
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(Integer.parseInt(output.strip())).as("MiB in use").isGreaterThan(80);
    }

    /** Prints the MiB that it holds when the gauge shows 90 %. */
    static final class Filler {
        private static final int PIECES_OF_A_MIB = 256;

        private Filler() {}

        public static void main(String[] arguments) {
            List<byte[]> pieces = new ArrayList<>();
            while (HeapGauge.usedPercent() < 90) {
                for (int i = 0; i < PIECES_OF_A_MIB; i++) {
                    pieces.add(new byte[4_080]);
                }
                if (pieces.size() % (4 * PIECES_OF_A_MIB) == 0 && pieces.size() > 88 * PIECES_OF_A_MIB) {
                    System.gc(); // the gauge changes only with a collection
                }
            }
            System.out.println(pieces.size() / PIECES_OF_A_MIB);
        }
    }
}
