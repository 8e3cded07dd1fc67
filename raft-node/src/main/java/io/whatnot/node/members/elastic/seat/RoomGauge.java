package io.whatnot.node.members.elastic.seat;

import io.whatnot.node.raft.HeapGauge;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.ref.SoftReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures what an application's heap has left. It never asks for a collection. */
final class RoomGauge {
    /** A shortage begins above the first, and ends below the second, so that members don't change back and forth. */
    private static final int SHORT_PERCENT = 90;

    private static final int RELIEVED_PERCENT = 80;

    /** One large request of the application is no shortage. */
    private static final int SHORT_READINGS = 10;

    private static final List<MemoryPoolMXBean> OLD_POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    /** Those that count full collections. G1's young ones also name the old pool, and some collectors count their pauses separately. */
    private static final List<GarbageCollectorMXBean> FULL_COLLECTORS =
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !collector.getName().matches(".*(Young|Minor|Pauses|Concurrent GC).*"))
                    .filter(collector -> OLD_POOLS.stream()
                            .anyMatch(pool ->
                                    List.of(collector.getMemoryPoolNames()).contains(pool.getName())))
                    .toList();

    private final long stateBytesMax;

    /** The JVM clears it before it throws an {@link OutOfMemoryError}, and otherwise keeps it while it is in use. */
    private SoftReference<Object> canary = new SoftReference<>(new Object());

    private long collections = fullCollections();
    private int exhaustions;
    private int shortReadings;

    RoomGauge(long stateBytesMax) {
        this.stateBytesMax = stateBytesMax;
    }

    Room measure() {
        return of(HeapGauge.usedPercent());
    }

    /** See {@link Host#exhaustions}. */
    int exhaustions() {
        long before = collections;
        long now = fullCollections(); // first, so that the next look counts a collection that follows
        if (canary.get() == null) {
            exhaustions += wasFull(before) ? 1 : 0;
            canary = new SoftReference<>(new Object());
        }
        collections = now;
        return exhaustions;
    }

    /**
     * An ordinary collection can clear the canary too, and the old pool is usually full before one, or even after a partial one. But
     * an error follows a full collection that leaves it full. Only if another has followed, the peak must stand in for that. This uses
     * no streams, whose classes might fail to load just now, and for good.
     */
    private static boolean wasFull(long collectionsBefore) {
        long collections = fullCollections() - collectionsBefore;
        for (MemoryPoolMXBean pool : OLD_POOLS) {
            if (collections > 0 && isFull(collections == 1 ? pool.getCollectionUsage() : pool.getPeakUsage())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFull(@Nullable MemoryUsage usage) {
        return usage != null && usage.getUsed() >= usage.getMax() / 100 * RELIEVED_PERCENT;
    }

    private static long fullCollections() {
        long count = 0;
        for (GarbageCollectorMXBean collector : FULL_COLLECTORS) {
            count += collector.getCollectionCount();
        }
        return count;
    }

    Room of(int heapPercent) {
        boolean wasShort = shortReadings >= SHORT_READINGS;
        String shortage = heapPercent >= (wasShort ? RELIEVED_PERCENT : SHORT_PERCENT)
                ? "its heap is " + heapPercent + " % full"
                : "";
        shortReadings = shortage.isEmpty() ? 0 : Math.min(SHORT_READINGS, shortReadings + 1);
        long freeHeapBytes = HeapGauge.usableBytes() / 100 * Math.max(1, 100 - heapPercent);
        return new Room(stateBytesMax, freeHeapBytes, shortReadings < SHORT_READINGS ? "" : shortage);
    }
}
