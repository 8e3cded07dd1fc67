package io.whatnot.core.engine.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 300, 512, 1_024, 4_096, 65_536})
    void allPartsTogetherLeaveAQuarterOfTheHeapFree(long heapMebibytes) {
        HeapBudget heap = new HeapBudget(heapMebibytes * MIB);
        long log = heap.logBytes(heap.snapshotBytes());
        long parts = log + heap.historyBytes() + heap.waitHistoryBytes() + heap.waitingBytes() + heap.stateBytes(log);
        assertThat(parts).isLessThanOrEqualTo(heap.heapBytes() / 4 * 3);
        assertThat(log).isGreaterThanOrEqualTo(3 * heap.snapshotBytes());
        assertThat(heap.stateBytes(0)).isGreaterThanOrEqualTo(heap.stateBytes(log));
    }

    @Test
    void theStateGetsWhatTheDocumentationSays() {
        HeapBudget heap = new HeapBudget(300 * MIB);
        assertThat(heap.stateBytes(heap.logBytes(heap.snapshotBytes())) / MIB).isBetween(105L, 115L);
        heap = new HeapBudget(1_024 * MIB);
        assertThat(heap.stateBytes(heap.logBytes(heap.snapshotBytes())) / MIB).isBetween(440L, 460L);
        heap = new HeapBudget(2_560 * MIB);
        assertThat(heap.stateBytes(heap.logBytes(heap.snapshotBytes())) / MIB).isGreaterThanOrEqualTo(1_024);
    }
}
