package io.whatnot.client.internal.peers;

import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * What a directory needs of its process.
 *
 * @param threads runs each task on a thread of its own
 * @param folder for the {@link ProcessLock}
 */
public record PeersContext(Executor threads, RandomGenerator random, LongSupplier nanoTime, Logger log, Path folder) {
    /** Monotonic milliseconds. */
    long now() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
