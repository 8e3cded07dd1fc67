package io.whatnot.node.members.elastic.seat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.testing.StartsProcesses;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StartsProcesses
class RoomGaugeTest {
    private static final long GIB = 1 << 30;

    private final RoomGauge gauge = new RoomGauge(GIB);

    private String after(int readings, int heapPercent) {
        for (int i = 1; i < readings; i++) {
            gauge.of(heapPercent);
        }
        return gauge.of(heapPercent).shortage();
    }

    @Test
    void aShortageBeginsWhenItHasLastedAndEndsWithRealRelief() {
        assertThat(after(9, 95)).isEmpty();
        assertThat(after(20, 85)).isEmpty();
        assertThat(after(10, 95)).isEqualTo("its heap is 95 % full");
        assertThat(after(20, 85)).isEqualTo("its heap is 85 % full");
        assertThat(after(1, 79)).isEmpty();
    }

    /** Prints the exhaustions after its old pool has often been full of garbage, and then after a real error. */
    public static void main(String[] arguments) {
        RoomGauge gauge = new RoomGauge(GIB);
        Deque<byte[]> live = new ArrayDeque<>();
        for (int i = 0; i < 20_000; i++) {
            live.add(new byte[1 << 16]);
            if (live.size() > 200) {
                live.remove();
            }
            if (i % 200 == 0) {
                gauge.exhaustions();
            }
        }
        int healthy = gauge.exhaustions();
        try {
            while (true) {
                live.add(new byte[1 << 16]);
            }
        } catch (OutOfMemoryError expected) {
            live.clear();
        }
        System.gc();
        System.out.print(healthy + " " + gauge.exhaustions());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1"})
    void onlyAnErrorCountsAsAnExhaustion(String collector) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms64m",
                        "-Xmx64m",
                        "-Xmn4m",
                        "-XX:+Use" + collector + "GC",
                        "-XX:SoftRefLRUPolicyMSPerMB=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RoomGaugeTest.class.getName())
                .start();

        assertThat(process.getInputStream()).hasContent("0 1");
    }
}
