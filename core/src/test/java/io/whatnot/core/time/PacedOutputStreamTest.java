package io.whatnot.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

/** When a long write sleeps. */
final class PacedOutputStreamTest {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private long nowNanos = -5;
    private long sleptNanos;
    private boolean maySleep = true;
    private final OutputStream out = new PacedOutputStream(written, () -> maySleep, () -> nowNanos, nanos -> {
        sleptNanos += nanos;
        nowNanos += nanos;
    });

    private void work(int millis) throws IOException {
        for (int i = 0; i < 10 * millis; i++) {
            nowNanos += 100_000;
            out.write(new byte[10]);
        }
    }

    @Test
    void aLongWriteSleepsAsLongAsItWorks() throws IOException {
        work(50);
        assertThat(sleptNanos).isEqualTo(50_000_000);
    }

    @Test
    void aWriteThatBecomesUrgentSleepsNoMore() throws IOException {
        work(3);
        maySleep = false;
        work(50);
        assertThat(sleptNanos).isEqualTo(3_000_000);
    }

    @Test
    void aShortWriteArrivesUnchangedAndWithoutSleep() throws IOException {
        out.write(1);
        out.write(new byte[] {9, 2, 3, 9}, 1, 2);
        assertThat(written.toByteArray()).containsExactly(1, 2, 3);
        assertThat(sleptNanos).isZero();
    }
}
