package io.whatnot.node.faults.clients;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The database behind the clients' caches: a file that all processes map, so no fault touches it. A row is a number that only
 * grows. Beside it stands the greatest value whose writer has returned from the cache, so no later read may get less.
 */
final class Rows {
    static final int COUNT = 32;

    /** One more row, whose writers never invalidate it. */
    static final int ABANDONED = COUNT;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int ROW_BYTES = 2 * Long.BYTES;

    private final ByteBuffer memory;

    Rows(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, (COUNT + 1L) * ROW_BYTES);
        }
    }

    long read(int row) {
        return (long) LONGS.getVolatile(memory, row * ROW_BYTES);
    }

    /** Returns the new value. */
    long increase(int row) {
        return (long) LONGS.getAndAdd(memory, row * ROW_BYTES, 1L) + 1;
    }

    /** The least value that a read which begins now may return. */
    long promised(int row) {
        return (long) LONGS.getVolatile(memory, row * ROW_BYTES + Long.BYTES);
    }

    void promise(int row, long value) {
        long before = promised(row);
        while (before < value && !LONGS.compareAndSet(memory, row * ROW_BYTES + Long.BYTES, before, value)) {
            before = promised(row);
        }
    }
}
