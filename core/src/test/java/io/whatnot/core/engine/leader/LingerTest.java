package io.whatnot.core.engine.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.engine.VirtualScheduler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LingerTest {
    private static final long ENTRY_NANOS = 600_000;
    private static final long SOON = ENTRY_NANOS / 2;
    private static final long TOO_LATE = 50_000_000;

    private final VirtualScheduler scheduler = new VirtualScheduler();
    private int timeouts;
    private final Linger linger = new Linger(scheduler, () -> timeouts++);

    /** Applies entries whose clients send their next requests after this time. Returns how many entries waited for them. */
    private int waitsIn(int entries, long returnNanos) {
        int waits = 0;
        for (int i = 0; i < entries; i++) {
            linger.entryApplied(8, 8, ENTRY_NANOS);
            waits += linger.shouldWait(8) ? 1 : 0;
            scheduler.passNanos(returnNanos);
            assertThat(linger.shouldWait(16)).isFalse();
        }
        return waits;
    }

    @Test
    void entriesWaitForClientsThatReturnSoonAndLeaveNoTimer() {
        assertThat(waitsIn(1_000, SOON)).isEqualTo(1_000);
        assertThat(timeouts).isZero();
        assertThat(scheduler.pending()).isZero();
    }

    @Test
    void aSingleClientNeverWaits() {
        linger.entryApplied(1, 0, ENTRY_NANOS);
        assertThat(linger.shouldWait(0)).isFalse();
        assertThat(linger.shouldWait(1)).isFalse();
        assertThat(scheduler.pending()).isZero();
    }

    @Test
    void aRequestAfterAQuietTimeDoesNotWait() {
        linger.entryApplied(16, 0, ENTRY_NANOS);
        scheduler.pass(Linger.WAIT_MILLIS_MIN);
        assertThat(linger.shouldWait(1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "5, 5", "10000, 8"})
    void anEntryWaitsAsLongAsTheLastOneTookWithinLimits(long entryMillis, long waitMillis) {
        linger.entryApplied(8, 8, TimeUnit.MILLISECONDS.toNanos(entryMillis));
        assertThat(linger.shouldWait(8)).isTrue();
        scheduler.pass(waitMillis - 1);
        assertThat(timeouts).isZero();
        scheduler.pass(1);
        assertThat(timeouts).isOne();
    }

    @Test
    void afterLongUselessWaitsOnlyOneEntryInTwoHundredWaitsToo() {
        for (int i = 0; i < 2_000; i++) {
            linger.entryApplied(8, 8, TOO_LATE);
            linger.shouldWait(8);
            scheduler.passNanos(TOO_LATE);
        }
        assertThat(timeouts).isEqualTo(10);
    }

    @Test
    void largeGroupsDoNotWaitForEachOther() {
        linger.entryApplied(Linger.REQUESTS_MAX, 1, ENTRY_NANOS);
        assertThat(linger.shouldWait(1)).isFalse();
    }

    @Test
    void ifClientsDoNotReturnOnlyOneEntryInTwoHundredWaits() {
        assertThat(waitsIn(2_000, TOO_LATE)).isEqualTo(10);
        assertThat(timeouts).isEqualTo(10);
    }

    @Test
    void slowClientsDoNotSetThePaceOfFastOnes() {
        assertThat(waitsIn(1_000, 3 * ENTRY_NANOS)).isLessThan(10);
    }

    @Test
    void waitingStopsAndStartsAgainWhenTheLoadChanges() {
        waitsIn(10_000, SOON);
        assertThat(waitsIn(100, TOO_LATE)).isEqualTo(Linger.USELESS_WAITS_MAX + 1);
        waitsIn(Linger.ENTRIES_UNTIL_RETRY, SOON);
        assertThat(waitsIn(100, SOON)).isEqualTo(100);
    }

    @Test
    void aLongPauseOfTheLeaderCountsAsOneUselessWait() {
        waitsIn(100, SOON);
        linger.entryApplied(8, 8, ENTRY_NANOS);
        assertThat(linger.shouldWait(8)).isTrue();
        scheduler.stall(10_000);
        assertThat(linger.shouldWait(8)).isFalse();
        assertThat(waitsIn(100, SOON)).isEqualTo(100);
    }
}
