package io.whatnot.samples.demo;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Numbers in a file that all processes of the cache demonstration map into their memory. So the judge of stale reads needs neither the
 * database nor the cluster, and the counts of a killed process remain.
 */
@SuppressWarnings("EnumOrdinal") // the file lasts for one run
final class Scoreboard {
    enum Count {
        READS,
        LOADS,
        STALE_READS,
        WRITES,
        LONGEST_WRITE_MILLIS
    }

    static final int ROWS = 300;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int STEP_NANOS = 10;
    /** The last step has all slower reads. */
    private static final int STEPS = 1_000;

    private static final int FIRST_STEP = ROWS;
    private static final int FIRST_COUNT = FIRST_STEP + STEPS;

    private final ByteBuffer numbers;

    Scoreboard(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            numbers = channel.map(FileChannel.MapMode.READ_WRITE, 0, offset(FIRST_COUNT + Count.values().length));
        }
    }

    /** Records that a write of a row has returned, with its invalidation. A read that begins now must see this version. */
    void written(int row, long version, long millis) {
        raise(row, version);
        raise(FIRST_COUNT + Count.LONGEST_WRITE_MILLIS.ordinal(), millis);
        add(Count.WRITES);
    }

    long writtenVersion(int row) {
        return number(row);
    }

    void read(long nanos, boolean isStale) {
        increment(FIRST_STEP + (int) Math.min(nanos / STEP_NANOS, STEPS - 1));
        add(Count.READS);
        if (isStale) {
            add(Count.STALE_READS);
        }
    }

    void add(Count count) {
        increment(FIRST_COUNT + count.ordinal());
    }

    long get(Count count) {
        return number(FIRST_COUNT + count.ordinal());
    }

    String medianRead() {
        long left = get(Count.READS) / 2;
        int step = 0;
        while (step < STEPS && left > 0) {
            left -= number(FIRST_STEP + step++);
        }
        return (step == STEPS ? "> " : "") + step * STEP_NANOS + " ns";
    }

    private long number(int index) {
        return (long) LONGS.getVolatile(numbers, offset(index));
    }

    private void increment(int index) {
        LONGS.getAndAdd(numbers, offset(index), 1L);
    }

    private void raise(int index, long value) {
        long known = number(index);
        while (known < value && !LONGS.compareAndSet(numbers, offset(index), known, value)) {
            known = number(index);
        }
    }

    private static int offset(int index) {
        return index * Long.BYTES;
    }
}
