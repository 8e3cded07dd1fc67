package io.whatnot.node.raft;

import io.whatnot.core.engine.ReplicatedLog;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** How large the heap of this process may become, and how much of it is in use. */
final class HeapGauge {
    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
            .toList();

    /** In use by more than that, the heap is full, and values are refused. */
    private static final int FULL_PERCENT = 80;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final long logBytes;
    private final Executor collector;
    private final LongSupplier nanoTime;
    private boolean isFull;
    private long fullSinceNanos;
    private long nextNanos;
    private long pauseNanos = PAUSE_NANOS_MIN;

    /** @param logBytes the most bytes of the log that are in the heap; 0 if it is on disk */
    HeapGauge(long logBytes) {
        this(
                logBytes,
                task -> {
                    Thread thread = new Thread(task, "whatnot-collection");
                    thread.setDaemon(true);
                    thread.start();
                },
                System::nanoTime);
    }

    /** @param collector where a collection is asked for, which may take a while */
    HeapGauge(long logBytes, Executor collector, LongSupplier nanoTime) {
        this.logBytes = logBytes;
        this.collector = collector;
        this.nanoTime = nanoTime;
        this.nextNanos = nanoTime.getAsLong();
    }

    ReplicatedLog.Memory now() {
        int percent = usedPercent();
        if (isCollectionDue(percent)) {
            collector.execute(System::gc);
        }
        return new ReplicatedLog.Memory(Runtime.getRuntime().maxMemory(), logBytes, percent);
    }

    /**
     * Whether to ask for a collection. When values are refused little is allocated, so the JVM may never collect what clients have deleted
     * since, and values would be refused for good. If a collection does not help, the next is asked for after twice the time.
     */
    synchronized boolean isCollectionDue(int percent) {
        long now = nanoTime.getAsLong();
        if (percent < FULL_PERCENT) {
            isFull = false;
            pauseNanos = PAUSE_NANOS_MIN;
            return false;
        }
        if (!isFull) {
            isFull = true;
            fullSinceNanos = now;
        }
        if (now - fullSinceNanos < PATIENCE_NANOS || now - nextNanos < 0) {
            return false;
        }
        nextNanos = now + pauseNanos;
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
        return true;
    }

    /**
     * How much of the heap was in use after the latest collection, in percent. What was freed since without a collection of
     * its own, as by G1 while the program runs, counts as free.
     */
    private static int usedPercent() {
        long afterCollection = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage usage = pool.getCollectionUsage();
            afterCollection += usage == null ? 0 : usage.getUsed();
        }
        Runtime jvm = Runtime.getRuntime();
        long now = jvm.totalMemory() - jvm.freeMemory();
        return (int) (100 * Math.min(afterCollection, now) / jvm.maxMemory());
    }
}
