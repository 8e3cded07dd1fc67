package io.whatnot.node;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process when its heap is exhausted. An OutOfMemoryError ends one thread, or is caught by a library, and leaves a
 * node that looks healthy and does not work. The JVM's flag {@code -XX:+ExitOnOutOfMemoryError} prevents that, but it can't be
 * set once the JVM runs, and whoever starts a node by hand forgets it.
 *
 * <p>The process ends when a full collection has freed nothing, for only then does the JVM throw that error, whoever catches
 * it; when a thread of this class can't allocate; and when nobody catches the error.
 */
final class OutOfMemoryExit {
    /** The JVM's own for {@code -XX:+ExitOnOutOfMemoryError}. */
    static final int EXIT_CODE = 3;

    private static final Logger LOG = LoggerFactory.getLogger(OutOfMemoryExit.class);
    private static final String FLAG = "ExitOnOutOfMemoryError";
    private static final long PROBE_MILLIS = 500;
    private static final int PROBE_BYTES = 64 << 10;
    private static final String FULL_COLLECTION = "end of major GC";

    /** Causes of full collections that say nothing of the memory there is. */
    private static final Set<String> NOT_FOR_HEAP = Set.of(
            "System.gc()",
            "Diagnostic Command",
            "Heap Dump Initiated GC",
            "Heap Inspection Initiated GC",
            "Metadata GC Threshold",
            "Metadata GC Clear Soft References");

    private static final Set<String> HEAP_POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .collect(Collectors.toUnmodifiableSet());

    /** Made beforehand: there is no memory left to make it when it is needed. */
    private static final byte[] MESSAGE = ("The node's heap is full, so the process exits with code " + EXIT_CODE
                    + ". Start it again with more heap (-Xmx), or delete elements first.\n")
            .getBytes(StandardCharsets.UTF_8);

    private OutOfMemoryExit() {}

    /** From now on the process ends when it is out of memory. */
    static void install() {
        if (isDoneByTheJvm()) {
            return;
        }
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (failure instanceof OutOfMemoryError && !isAboutThreads(failure)) {
                exit();
            }
            LOG.error("thread {} ended", thread.getName(), failure);
        });
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((event, unused) -> collected(event), null, null);
            }
        }
        Thread probe = new Thread(OutOfMemoryExit::probe, "whatnot-memory");
        probe.setDaemon(true);
        probe.start();
    }

    private static boolean isDoneByTheJvm() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm != null && Boolean.parseBoolean(jvm.getVMOption(FLAG).getValue());
    }

    /** The machine lets the process have no more threads: that passes, and the heap is fine. */
    private static boolean isAboutThreads(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("native thread");
    }

    /** Looks at a collection: the JVM throws an OutOfMemoryError only after a full one that could free nothing. */
    private static void collected(Notification event) {
        if (!event.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            return;
        }
        GarbageCollectionNotificationInfo collection =
                GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
        if (!collection.getGcAction().equals(FULL_COLLECTION) || NOT_FOR_HEAP.contains(collection.getGcCause())) {
            return;
        }
        long heap = Runtime.getRuntime().maxMemory();
        long before = used(collection.getGcInfo().getMemoryUsageBeforeGc());
        long after = used(collection.getGcInfo().getMemoryUsageAfterGc());
        if (after >= heap / 10 * 9 && before - after < heap / 100) {
            exit();
        }
    }

    private static long used(Map<String, MemoryUsage> pools) {
        return pools.entrySet().stream()
                .filter(pool -> HEAP_POOLS.contains(pool.getKey()))
                .mapToLong(pool -> pool.getValue().getUsed())
                .sum();
    }

    /** While the heap stays full nobody can be told of collections: then this fails. */
    private static void probe() {
        long probed = 0;
        try {
            while (probed >= 0) {
                probed += new byte[PROBE_BYTES].length;
                TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
            }
        } catch (OutOfMemoryError e) {
            exit();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void exit() {
        try (FileOutputStream err = new FileOutputStream(FileDescriptor.err)) {
            err.write(MESSAGE);
        } catch (IOException | OutOfMemoryError e) {
            // The exit code says it too.
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
