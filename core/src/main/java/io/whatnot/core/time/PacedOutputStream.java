package io.whatnot.core.time;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Makes the writing thread sleep for 1 ms after each millisecond of work, so a long write takes about twice as long.
 *
 * <p>A thread that never sleeps keeps its core, and on a machine with few cores, urgent threads then wait for 10 ms or
 * more. Java's thread priorities don't help, because they have no effect on Linux by default. Not thread-safe.
 *
 * <p>A node writes its snapshots through this stream, unless its log is nearly full.
 */
public final class PacedOutputStream extends FilterOutputStream {
    private static final long TURN_NANOS = 1_000_000;

    private final BooleanSupplier maySleep;
    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    private long awakeSinceNanos;

    /**
     * Paces the writes to a stream.
     *
     * @param maySleep is asked before each sleep; while it is false, the stream writes at full speed
     */
    public PacedOutputStream(OutputStream out, BooleanSupplier maySleep) {
        this(out, maySleep, System::nanoTime, LockSupport::parkNanos);
    }

    PacedOutputStream(OutputStream out, BooleanSupplier maySleep, LongSupplier nanoTime, LongConsumer sleep) {
        super(out);
        this.maySleep = maySleep;
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.awakeSinceNanos = nanoTime.getAsLong();
    }

    @Override
    public void write(int oneByte) throws IOException {
        out.write(oneByte);
        sleepIfDue();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        sleepIfDue();
    }

    private void sleepIfDue() {
        if (nanoTime.getAsLong() - awakeSinceNanos >= TURN_NANOS) {
            if (maySleep.getAsBoolean()) {
                sleep.accept(TURN_NANOS);
            }
            awakeSinceNanos = nanoTime.getAsLong();
        }
    }
}
