package io.whatnot.node;

import com.google.common.util.concurrent.Uninterruptibles;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exits the process when its heap is exhausted. An OutOfMemoryError ends one thread, or is caught by a library, and
 * leaves a node that looks healthy but does not work. The JVM flag {@code -XX:+ExitOnOutOfMemoryError} prevents that,
 * but it can't be set at run time, and is easy to forget when starting a node by hand.
 *
 * <p>The process exits when a collection of a full heap frees nothing, even if the error is caught. It also exits when a
 * thread of this class can't allocate, and when the error is uncaught. Only the flag covers a caught error in a heap that
 * has room: JDK 17 can throw one while native code holds up the collector.
 */
final class OutOfMemoryExit {
    /** The exit code that the JVM uses for {@code -XX:+ExitOnOutOfMemoryError}. */
    static final int EXIT_CODE = 3;

    private static final Logger LOG = LoggerFactory.getLogger(OutOfMemoryExit.class);
    private static final String FLAG = "ExitOnOutOfMemoryError";
    private static final long PROBE_MILLIS = 500;
    private static final int PROBE_BYTES = 64 << 10;
    private static final int CAUSES_MAX = 20;
    private static final String FULL_COLLECTION = "end of major GC";

    /** Causes of full collections that do not indicate a shortage of heap. */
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

    /** Allocated in advance, because no memory is left when the message is needed. */
    private static final byte[] MESSAGE = ("The node's heap is full, so the process exits with code " + EXIT_CODE
                    + ". Start it again with more heap (-Xmx), or delete elements first.\n")
            .getBytes(StandardCharsets.UTF_8);

    private static final FileOutputStream ERR = new FileOutputStream(FileDescriptor.err);

    private static final CountDownLatch FIRST_CHECK = new CountDownLatch(1);

    private OutOfMemoryExit() {}

    /** From now on the process ends when it is out of memory. */
    static void install() {
        if (isDoneByTheJvm()) {
            return;
        }
        Thread.setDefaultUncaughtExceptionHandler(OutOfMemoryExit::threadEnded);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((event, unused) -> collected(event), null, null);
            }
        }
        // A class that is first needed when the heap is full may fail to load, and for good. So rehearse.
        printMessage(0);
        System.gc();
        if (!Uninterruptibles.awaitUninterruptibly(FIRST_CHECK, PROBE_MILLIS, TimeUnit.MILLISECONDS)) {
            LOG.debug("the JVM has not reported a collection yet");
        }
        Thread probe = new Thread(OutOfMemoryExit::probe, "whatnot-memory");
        probe.setDaemon(true);
        probe.start();
    }

    private static boolean isDoneByTheJvm() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm != null && Boolean.parseBoolean(jvm.getVMOption(FLAG).getValue());
    }

    private static void threadEnded(Thread thread, Throwable failure) {
        try {
            if (isCausedByFullHeap(failure)) {
                exit();
            }
            LOG.error("thread {} ended", thread.getName(), failure);
        } catch (OutOfMemoryError e) {
            exit();
        }
    }

    /** The JDK may wrap the error, for example while it links a lambda. */
    private static boolean isCausedByFullHeap(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return !isAboutThreads(cause);
            }
        }
        return false;
    }

    /** Whether the process has reached its thread limit. That is temporary, and the heap is fine. */
    private static boolean isAboutThreads(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("native thread");
    }

    /** Exits if this was a collection of a full heap that freed nothing. */
    private static void collected(Notification event) {
        if (!event.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            return;
        }
        GarbageCollectionNotificationInfo collection =
                GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
        long heap = Runtime.getRuntime().maxMemory();
        long before = used(collection.getGcInfo().getMemoryUsageBeforeGc());
        long after = used(collection.getGcInfo().getMemoryUsageAfterGc());
        FIRST_CHECK.countDown();
        if (!collection.getGcAction().equals(FULL_COLLECTION) || NOT_FOR_HEAP.contains(collection.getGcCause())) {
            return;
        }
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

    /** Allocates periodically. A heap that stays full prevents GC notifications, but makes this allocation fail. */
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

    private static synchronized void exit() {
        try {
            printMessage(MESSAGE.length);
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }

    private static void printMessage(int length) {
        try {
            ERR.write(MESSAGE, 0, length);
        } catch (IOException e) {
            // The exit code still reports the cause.
        }
    }
}
