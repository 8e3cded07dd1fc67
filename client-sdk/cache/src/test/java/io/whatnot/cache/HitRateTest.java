package io.whatnot.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what writes cost the readers of a large cache. docs/reference/cache-rules.md has the figures that it prints. */
@Tag("slow")
final class HitRateTest extends Processes {
    private static final int KEYS = 1_000_000;
    private static final int WRITES = 5_000;
    private static final int READS_PER_WRITE = 100;

    @Test
    @Tag("thorough")
    void aWriteDropsLittleBesidesItsKey() {
        CoherentCache<Long, Long> cache =
                builder(readerClient).maximumSize(KEYS).build(key -> key);
        LongStream.range(0, KEYS).forEach(cache::get);
        Random random = new Random(1);

        for (int write = 0; write < WRITES; write++) {
            writer.invalidate(random.nextLong(KEYS));
            random.longs(READS_PER_WRITE, 0, KEYS).forEach(cache::get);
        }

        double hitRate = (double) cache.stats().hits() / (WRITES * READS_PER_WRITE);
        LongStream.range(0, KEYS).forEach(cache::get);
        double droppedPerWrite = (double) (cache.stats().misses() - KEYS) / WRITES;
        System.out.printf("hit rate %.4f, %.2f entries dropped by a write%n", hitRate, droppedPerWrite);
        assertThat(droppedPerWrite).isBetween(0.9, 1.2);
    }
}
