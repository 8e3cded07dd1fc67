package io.whatnot.compare.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Operations per second of workers that each begin an operation when their last one has ended. The time runs until all have ended. */
final class Rate {
    private static final long END_SECONDS_MAX = 30;

    @FunctionalInterface
    interface Operation {
        CompletableFuture<?> start(int worker) throws Exception;

        /** Waits for what the ended operations have left under way. That time counts too. */
        default void finish() throws InterruptedException {}
    }

    private final Operation operation;
    private final CountDownLatch working;
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private volatile boolean stopped;

    private Rate(int workers, Operation operation) {
        this.operation = operation;
        this.working = new CountDownLatch(workers);
    }

    /** Each worker is a chain of callbacks. A turn ends early after about {@code operationsMax}. */
    static Load ofCallbacks(int workers, long operationsMax, Operation operation) {
        return length -> {
            Rate rate = new Rate(workers, operation);
            long start = System.nanoTime();
            for (int worker = 0; worker < workers; worker++) {
                rate.next(worker, operationsMax);
            }
            return rate.await(start, length);
        };
    }

    /** Each worker is a thread. Its loop writes no shared memory, so it can measure operations of some nanoseconds. */
    static Load ofThreads(int workers, Operation operation) {
        return ofThreads(workers, operation, Threads.POOL);
    }

    static Load ofThreads(int workers, Operation operation, Executor threads) {
        return length -> {
            Rate rate = new Rate(workers, operation);
            CountDownLatch ready = new CountDownLatch(workers);
            CountDownLatch go = new CountDownLatch(1);
            for (int worker = 0; worker < workers; worker++) {
                int number = worker;
                threads.execute(() -> rate.loop(number, ready, go));
            }
            ready.await();
            long start = System.nanoTime();
            go.countDown();
            return rate.await(start, length);
        };
    }

    private void next(int worker, long operationsMax) {
        try {
            operation.start(worker).whenComplete((result, failure) -> {
                if (failure != null) {
                    fail(failure);
                } else if (done.incrementAndGet() >= operationsMax || stopped) {
                    working.countDown();
                } else {
                    next(worker, operationsMax);
                }
            });
        } catch (Exception e) {
            fail(e);
        }
    }

    private void loop(int worker, CountDownLatch ready, CountDownLatch go) {
        try {
            ready.countDown();
            go.await();
            long count = 0;
            do {
                operation.start(worker).join();
                count++;
            } while (!stopped);
            done.addAndGet(count);
            working.countDown();
        } catch (Exception e) {
            fail(e);
        }
    }

    private void fail(Throwable failure) {
        firstFailure.compareAndSet(null, failure);
        failures.incrementAndGet();
        stopped = true;
        working.countDown();
    }

    private double await(long start, Duration length) throws InterruptedException {
        boolean ended = working.await(length.toNanos(), TimeUnit.NANOSECONDS);
        stopped = true;
        ended = ended || working.await(END_SECONDS_MAX, TimeUnit.SECONDS);
        operation.finish();
        double seconds = (System.nanoTime() - start) / 1e9;
        if (failures.get() > 0) {
            throw new IllegalStateException(
                    failures.get() + " operations failed; the first: " + firstFailure.get(), firstFailure.get());
        }
        if (!ended) {
            throw new IllegalStateException(
                    working.getCount() + " operations did not end within " + END_SECONDS_MAX + " s.");
        }
        return done.get() / seconds;
    }
}
