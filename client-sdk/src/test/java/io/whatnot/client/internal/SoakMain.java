package io.whatnot.client.internal;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.engine.Engine;
import io.whatnot.core.engine.base.DirectLog;
import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SystemScheduler;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * {@code scripts/soak}: one client whose threads take and release contended locks for a long time, over a node in the same
 * process. Tells now and then how much heap is in use after a garbage collection, and how many timers the client has; both
 * must stay as they were when it was warm.
 */
public final class SoakMain {
    private static final int THREADS = 4;
    private static final int LOOKS = 12;
    /** Until then classes are loaded and compiled, and the node's histories fill. */
    private static final int WARM_AFTER_LOOKS = 4;

    private static final long HEAP_GROWTH_MAX = 8L << 20;
    private static final int TIMERS_GROWTH_MAX = 20;

    private SoakMain() {}

    /** Counts the timers that have neither run nor been cancelled. */
    private record Counting(Scheduler scheduler, AtomicInteger timers) implements Scheduler {
        @Override
        public long nanoTime() {
            return scheduler.nanoTime();
        }

        @Override
        public Timer schedule(long delayMillis, Runnable task) {
            AtomicInteger left = new AtomicInteger(1);
            timers.incrementAndGet();
            Timer timer = scheduler.schedule(delayMillis, () -> {
                timers.addAndGet(-left.getAndSet(0));
                task.run();
            });
            return () -> {
                timers.addAndGet(-left.getAndSet(0));
                timer.cancel();
            };
        }
    }

    private record Look(long heapBytes, int timers) {}

    /** Runs for {@code --seconds N}; the exit code is 1 if something grows. */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length != 2 || !arguments[0].equals("--seconds")) {
            System.err.println("--seconds N");
            System.exit(2);
            return;
        }
        long millis = TimeUnit.SECONDS.toMillis(Long.parseLong(arguments[1]));
        SystemScheduler time = new SystemScheduler("soak-timer");
        Engine engine = new Engine(
                new Engine.Options("soak", InProcessWire.ENDPOINT, 500),
                new DirectLog(),
                time,
                Runnable::run,
                Runnable::run,
                InProcessWire.NOWHERE);
        engine.start();
        AtomicInteger timers = new AtomicInteger();
        ExecutorService threads = Executors.newCachedThreadPool();
        NamespaceManager client = Simulated.client(
                Simulated.options(List.of(InProcessWire.ENDPOINT), "soak", "", 10_000, 5_000, 0.01),
                new InProcessWire(engine),
                new Counting(time, timers),
                InstantSource.system(),
                threads,
                threads,
                new Random(1));
        AtomicLong locks = new AtomicLong();
        for (int i = 0; i < THREADS; i++) {
            threads.execute(() -> lockAndUnlock(client.namespace("soak"), locks));
        }
        List<Look> looks = new ArrayList<>();
        for (int i = 1; i <= LOOKS; i++) {
            TimeUnit.MILLISECONDS.sleep(millis / LOOKS);
            System.gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            looks.add(new Look(heap, timers.get()));
            System.out.printf(
                    "%5d s: %d locks, heap %.1f MiB, timers %d%n",
                    i * millis / LOOKS / 1_000, locks.get(), heap / 1048576.0, timers.get());
        }
        Look warm = looks.get(WARM_AFTER_LOOKS - 1);
        Look last = looks.get(LOOKS - 1);
        boolean grows = last.heapBytes - warm.heapBytes > HEAP_GROWTH_MAX
                || last.timers - warm.timers > TIMERS_GROWTH_MAX
                || locks.get() == 0;
        System.out.println(grows ? "something grows" : "heap and timers stay flat");
        System.exit(grows ? 1 : 0);
    }

    private static void lockAndUnlock(Namespace namespace, AtomicLong locks) {
        try {
            while (true) {
                namespace.lease("/x").acquire().close();
                locks.incrementAndGet();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
