package io.whatnot.core.wire;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A use of the threads that clients and nodes share. The last one to close waits until all threads of Whatnot have ended, because an
 * application server looks for them right afterwards. They are found by their names, since libraries start some of them.
 */
public final class SharedThreads {
    private static final Logger LOG = LoggerFactory.getLogger(SharedThreads.class);

    /** A callback or a database's driver may block for ever. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long IDLE_SECONDS = 60;

    private static final ThreadPoolExecutor BLOCKING = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "whatnot-blocking");
                thread.setDaemon(true);
                return thread;
            });

    /** Those that ran before the first use. */
    private static final Set<Thread> EARLIER = Collections.newSetFromMap(new WeakHashMap<>());

    private static int uses;

    private final AtomicBoolean isReleased = new AtomicBoolean();

    private SharedThreads() {}

    /** Call it before the first thread starts. */
    public static synchronized SharedThreads use() {
        if (uses++ == 0) {
            EARLIER.addAll(running());
            BLOCKING.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        }
        return new SharedThreads();
    }

    /** For short tasks that block, such as the lookup of a name. The caller must bound their number. */
    public static Executor blocking() {
        return BLOCKING;
    }

    /** Ends this use without waiting. Returns whether it was the last. */
    public boolean release() {
        return !isReleased.getAndSet(true) && countDown();
    }

    /** Call it when all own threads were told to end. An interrupt ends the wait, and none of those threads waits for the others. */
    public void releaseAndWait() {
        if (!release() || isOurs(Thread.currentThread())) {
            return;
        }
        long endNanos = System.nanoTime() + WAIT_NANOS;
        try {
            for (List<Thread> left = ending(); !left.isEmpty() && System.nanoTime() - endNanos < 0; left = ending()) {
                left.get(0).join(50); // a new use ends the wait
            }
            ending().stream()
                    .findAny()
                    .ifPresent(
                            left -> LOG.info("The client is closed, but the thread {} is still busy.", left.getName()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static synchronized boolean countDown() {
        if (--uses == 0) {
            BLOCKING.setKeepAliveTime(0, TimeUnit.SECONDS);
        }
        return uses == 0;
    }

    private static synchronized List<Thread> ending() {
        return uses > 0
                ? List.of()
                : running().stream().filter(thread -> !EARLIER.contains(thread)).toList();
    }

    private static List<Thread> running() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] all = new Thread[2 * root.activeCount() + 16];
        return Arrays.stream(all, 0, root.enumerate(all))
                .filter(SharedThreads::isOurs)
                .toList();
    }

    /** Another application in the same server has another class loader. */
    private static boolean isOurs(Thread thread) {
        return (thread.getName().startsWith("whatnot-") || thread.getName().startsWith("JRaft-"))
                && Stream.iterate(thread.getContextClassLoader(), Objects::nonNull, ClassLoader::getParent)
                        .anyMatch(SharedThreads.class.getClassLoader()::equals);
    }
}
