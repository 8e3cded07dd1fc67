package io.whatnot.compare.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads for blocking calls. */
final class Threads {
    static final ExecutorService POOL = Executors.newCachedThreadPool();

    private static final int AT_ONCE = 64;

    @FunctionalInterface
    interface Step {
        void run(int number) throws Exception;
    }

    private Threads() {}

    /** Runs the steps with the numbers below the count, many at the same time. */
    static void forEach(int count, Step step) throws Exception {
        AtomicInteger next = new AtomicInteger();
        List<Callable<Boolean>> tasks = new ArrayList<>();
        while (tasks.size() < Math.min(count, AT_ONCE)) {
            tasks.add(() -> {
                for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                    step.run(number);
                }
                return true;
            });
        }
        for (Future<Boolean> task : POOL.invokeAll(tasks)) {
            task.get();
        }
    }
}
