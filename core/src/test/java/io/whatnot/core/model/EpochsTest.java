package io.whatnot.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class EpochsTest {
    private static long floorAt(String time) {
        return Epochs.clockFloor(Instant.parse(time).toEpochMilli());
    }

    @Test
    void theHourIsTheEpochAndTheSecondStartsTheCounter() {
        assertThat(floorAt("2027-01-01T00:00:00Z")).isEqualTo(8_760L << 44);
        assertThat(floorAt("2027-01-01T02:01:05.999Z")).isEqualTo((8_762L << 44) + (65L << 32));
        assertThat(floorAt("2027-01-01T02:59:59Z")).isLessThan(floorAt("2027-01-01T03:00:00Z"));
        assertThat(Revision.epochOf(floorAt("2081-06-01T00:00:00Z"))).isBetween(480_000L, 490_000L);
    }

    @Test
    void aWrongClockUsesUpNoEpochs() {
        for (long wrong : new long[] {Long.MIN_VALUE, -1, 0, Long.MAX_VALUE}) {
            assertThat(Epochs.clockFloor(wrong)).isEqualTo(1L << 44);
        }
        assertThat(floorAt("2025-12-31T23:59:59Z")).isEqualTo(1L << 44);
        assertThat(floorAt("2082-01-01T00:00:00Z")).isEqualTo(1L << 44);
    }

    @Test
    void theNextEpochBeginsAboveAllRevisionsOfThisOne() {
        assertThat(Epochs.nextAfter(0)).isEqualTo(1L << 44);
        assertThat(Epochs.nextAfter(7L << 44)).isEqualTo(8L << 44);
        assertThat(Epochs.nextAfter((8L << 44) - 1)).isEqualTo(8L << 44);
        assertThatIllegalStateException()
                .isThrownBy(() -> Epochs.nextAfter(Long.MAX_VALUE))
                .withMessageContaining("the last possible epoch is 524287");
    }
}
