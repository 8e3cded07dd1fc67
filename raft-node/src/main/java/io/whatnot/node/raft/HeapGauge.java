package io.whatnot.node.raft;

import io.whatnot.core.engine.base.ReplicatedLog;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the maximum size and the usage of this process's heap. In an application, the heap is not the node's: there
 * the usage counts only if the state is a real part of it, and the gauge never asks for a collection.
 */
public final class HeapGauge {
    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
            .toList();

    private static final String SERIAL_OLD_POOL = "Tenured Gen";
    private static final boolean IS_SERIAL =
            POOLS.stream().anyMatch(pool -> pool.getName().equals(SERIAL_OLD_POOL));

    /** At this usage the heap counts as full, and values are refused. */
    private static final int FULL_PERCENT = 80;

    /** The leader asks for each request, and a measurement is expensive. So requests share one for this long. */
    private static final long READING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The state is a real part of the heap from an eighth on. */
    private static final int REAL_PART = 8;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private record Reading(ReplicatedLog.Memory memory, long nanos) {}

    private final long logBytes;
    private final boolean ownsHeap;
    private final LongSupplier stateBytes;
    private final Executor collector;
    private final LongSupplier nanoTime;
    private volatile @Nullable Reading latest;
    private boolean isFull;
    private long fullSinceNanos;
    private long nextNanos;
    private long pauseNanos = PAUSE_NANOS_MIN;

    /** @param logBytes the maximum heap size of the log; 0 if the log is on disk */
    public HeapGauge(long logBytes, boolean ownsHeap, LongSupplier stateBytes) {
        this(
                logBytes,
                ownsHeap,
                stateBytes,
                task -> {
                    Thread thread = new Thread(task, "whatnot-collection");
                    thread.setDaemon(true);
                    thread.start();
                },
                System::nanoTime);
    }

    /** @param collector runs the requested garbage collections, which may be slow */
    HeapGauge(long logBytes, boolean ownsHeap, LongSupplier stateBytes, Executor collector, LongSupplier nanoTime) {
        this.ownsHeap = ownsHeap;
        this.stateBytes = stateBytes;
        this.logBytes = logBytes;
        this.collector = collector;
        this.nanoTime = nanoTime;
        this.nextNanos = nanoTime.getAsLong();
    }

    /** The heap as it was at most 20 ms ago. */
    ReplicatedLog.Memory now() {
        long now = nanoTime.getAsLong();
        Reading reading = latest;
        if (reading == null || now - reading.nanos >= READING_NANOS) {
            reading = new Reading(measure(), now);
            latest = reading;
        }
        return reading.memory;
    }

    private ReplicatedLog.Memory measure() {
        boolean counts =
                ownsHeap || stateBytes.getAsLong() >= Runtime.getRuntime().maxMemory() / REAL_PART;
        int percent = counts ? usedPercent() : 0;
        if (ownsHeap && isCollectionDue(percent)) {
            collector.execute(System::gc);
        }
        return new ReplicatedLog.Memory(Runtime.getRuntime().maxMemory(), logBytes, percent);
    }

    /**
     * Whether to request a garbage collection. While values are refused, little is allocated. So the JVM may never
     * collect the data that clients delete, and values would be refused for ever. If a collection does not help, the
     * interval doubles.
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
     * The heap usage after the latest collection, in percent. Memory freed since then, for example concurrently by G1,
     * counts as free.
     */
    public static int usedPercent() {
        long afterCollection = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage usage = pool.getCollectionUsage();
            afterCollection += usage == null ? 0 : usage.getUsed();
        }
        Runtime jvm = Runtime.getRuntime();
        long now = jvm.totalMemory() - jvm.freeMemory();
        return (int) (100 * Math.min(afterCollection, now) / usableBytes());
    }

    /**
     * How much the heap can hold. The serial collector enlarges its young generation only while that is empty, which it no
     * longer becomes once the old one is full. So such a heap can overflow at three quarters of its maximum.
     */
    public static long usableBytes() {
        if (!IS_SERIAL) {
            return Runtime.getRuntime().maxMemory();
        }
        long bytes = 0;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage usage = pool.getUsage();
            bytes += pool.getName().equals(SERIAL_OLD_POOL) ? usage.getMax() : usage.getCommitted();
        }
        return bytes;
    }
}
