package io.whatnot.node.members.elastic.seat;

import io.whatnot.node.raft.HeapGauge;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.List;

/** Measures what an application's process and its temporary folder have left. It never asks for a collection. */
final class RoomGauge {
    /** A shortage begins above the first, and ends below the second, so that members don't change back and forth. */
    private static final int SHORT_PERCENT = 90;

    private static final int RELIEVED_PERCENT = 80;
    private static final long SHORT_DISK_BYTES = 16 << 20;

    /** One large request of the application is no shortage. */
    private static final int SHORT_READINGS = 10;

    private static final List<MemoryPoolMXBean> OLD_POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    private final File folder;
    private final long stateBytesMax;

    /** The JVM clears it before it throws an {@link OutOfMemoryError}, and otherwise keeps it while it is in use. */
    private SoftReference<Object> canary = new SoftReference<>(new Object());

    private int exhaustions;
    private int shortReadings;

    RoomGauge(Path folder, long stateBytesMax) {
        this.folder = folder.toFile();
        this.stateBytesMax = stateBytesMax;
    }

    Room measure() {
        return of(HeapGauge.usedPercent(), freeDiskBytes());
    }

    /** A folder that was deleted is created again, so the nearest one that exists counts. */
    private long freeDiskBytes() {
        File nearest = folder.getAbsoluteFile();
        while (!nearest.exists() && nearest.getParentFile() != null) {
            nearest = nearest.getParentFile();
        }
        if (!nearest.isDirectory() || !nearest.canWrite()) {
            return 0;
        }
        return nearest.getTotalSpace() == 0 ? Long.MAX_VALUE : nearest.getUsableSpace(); // 0 if it does not say
    }

    /** See {@link Host#exhaustions}. */
    int exhaustions() {
        if (canary.get() == null) {
            exhaustions += wasEverFull() ? 1 : 0;
            canary = new SoftReference<>(new Object());
        }
        return exhaustions;
    }

    /** Two collections in a row after a long calm can clear the canary too. */
    private static boolean wasEverFull() {
        for (MemoryPoolMXBean pool : OLD_POOLS) { // no stream, whose classes might fail to load just now, and for good
            MemoryUsage peak = pool.getPeakUsage();
            if (peak != null && peak.getUsed() >= peak.getMax() / 100 * RELIEVED_PERCENT) {
                return true;
            }
        }
        return false;
    }

    Room of(int heapPercent, long freeDiskBytes) {
        boolean wasShort = shortReadings >= SHORT_READINGS;
        String shortage = "";
        if (heapPercent >= (wasShort ? RELIEVED_PERCENT : SHORT_PERCENT)) {
            shortage = "its heap is " + heapPercent + " % full";
        } else if (freeDiskBytes < (wasShort ? 2 : 1) * SHORT_DISK_BYTES) {
            shortage = "the disk of " + folder + " is nearly full, or can't be written";
        }
        shortReadings = shortage.isEmpty() ? 0 : Math.min(SHORT_READINGS, shortReadings + 1);
        long freeHeapBytes = Runtime.getRuntime().maxMemory() / 100 * Math.max(1, 100 - heapPercent);
        return new Room(stateBytesMax, freeHeapBytes, freeDiskBytes, shortReadings < SHORT_READINGS ? "" : shortage);
    }
}
