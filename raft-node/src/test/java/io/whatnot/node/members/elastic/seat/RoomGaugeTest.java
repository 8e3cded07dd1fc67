package io.whatnot.node.members.elastic.seat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoomGaugeTest {
    private static final long GIB = 1 << 30;

    private final RoomGauge gauge = new RoomGauge(Path.of("snapshots"), GIB);

    private String after(int readings, int heapPercent, long freeDiskBytes) {
        for (int i = 1; i < readings; i++) {
            gauge.of(heapPercent, freeDiskBytes);
        }
        return gauge.of(heapPercent, freeDiskBytes).shortage();
    }

    @Test
    void aDeletedFolderHasRoomButOneBelowAFileHasNone(@TempDir Path parent) throws IOException {
        assertThat(new RoomGauge(parent.resolve("deleted"), GIB).measure().lacksFor(0, 0))
                .isEmpty();
        Path file = Files.createFile(parent.resolve("file"));
        assertThat(new RoomGauge(file.resolve("folder"), GIB).measure().lacksFor(0, 0))
                .contains("make it writable");
    }

    @Test
    void aShortageBeginsWhenItHasLastedAndEndsWithRealRelief() {
        assertThat(after(9, 95, GIB)).isEmpty();
        assertThat(after(20, 85, GIB)).isEmpty();
        assertThat(after(10, 95, GIB)).isEqualTo("its heap is 95 % full");
        assertThat(after(20, 85, GIB)).isEqualTo("its heap is 85 % full");
        assertThat(after(1, 79, GIB)).isEmpty();
        assertThat(after(10, 50, 1 << 20)).contains("disk of snapshots");
    }
}
