package io.whatnot.client.internal.callback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.time.Scheduler;
import io.whatnot.core.time.SystemScheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Timeout(60)
final class CallbackExecutorTest {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutorTest.class);

    private final SystemScheduler scheduler = new SystemScheduler("test-timer");
    private final AtomicBoolean noThreads = new AtomicBoolean();
    private final AtomicInteger started = new AtomicInteger();
    private final ThreadFactory newThread = task -> {
        if (noThreads.get()) {
            throw new OutOfMemoryError("unable to create native thread, the test pretends");
        }
        started.incrementAndGet();
        Thread thread = new Thread(task, "test-callback");
        thread.setDaemon(true);
        return thread;
    };
    private final CallbackExecutor executor = new CallbackExecutor(LOG, scheduler, newThread, 8);

    @AfterEach
    void close() {
        scheduler.close();
        executor.close();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void tasksThatCameWhenNoThreadCouldBeStartedRunOnceOneCanBe() {
        noThreads.set(true);
        CountDownLatch ran = new CountDownLatch(10);
        for (int i = 0; i < 10; i++) {
            executor.execute(ran::countDown);
        }
        assertThat(ran.getCount()).isEqualTo(10);
        noThreads.set(false);
        await(ran);
    }

    @Test
    void gatheredTasksStartWhenTheLastIsAdded() {
        CountDownLatch ran = new CountDownLatch(2);
        executor.gather(() -> {
            executor.execute(ran::countDown);
            executor.execute(ran::countDown);
            assertThat(started).hasValue(0);
        });
        await(ran);
    }

    @Test
    void gatheredTasksRunAlthoughTheActionThatAddedThemFails() {
        CountDownLatch ran = new CountDownLatch(1);
        assertThatThrownBy(() -> executor.gather(() -> {
                    executor.execute(ran::countDown);
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        await(ran);
    }

    @Test
    void aGatheredTaskThatBlocksDoesNotStopTheOthers() {
        CountDownLatch second = new CountDownLatch(1);
        CountDownLatch first = new CountDownLatch(1);
        executor.gather(() -> {
            executor.execute(() -> {
                await(second);
                first.countDown();
            });
            executor.execute(second::countDown);
        });
        await(first);
    }

    @Test
    void aTaskThatArrivesWhileAnotherThreadGathersIsNotLeftBehind() throws InterruptedException {
        AtomicBoolean over = new AtomicBoolean();
        Thread gatherer = new Thread(() -> {
            while (!over.get()) {
                executor.gather(() -> {});
            }
        });
        CountDownLatch ran = new CountDownLatch(20_000);
        gatherer.start();
        for (int i = 0; i < 20_000; i++) {
            executor.execute(ran::countDown);
        }
        over.set(true);
        gatherer.join();
        await(ran);
    }

    /** A timer whose time a test moves. */
    private static final class ManualScheduler implements Scheduler {
        private long nanos;
        private Runnable next = () -> {};

        @Override
        public synchronized long nanoTime() {
            return nanos;
        }

        @Override
        public synchronized Timer schedule(long delayMillis, Runnable task) {
            next = task;
            return () -> {};
        }

        void passMillis(long millis) {
            Runnable due;
            synchronized (this) {
                nanos += TimeUnit.MILLISECONDS.toNanos(millis);
                due = next;
                next = () -> {};
            }
            due.run();
        }
    }

    @Test
    void aThreadIsAddedWhenTasksBlockAndNotWhenThereAreOnlyMany() throws InterruptedException {
        ManualScheduler time = new ManualScheduler();
        CallbackExecutor usual = new CallbackExecutor(LOG, time, newThread, 8);
        Semaphore mayEnd = new Semaphore(0);
        Semaphore ended = new Semaphore(0);
        for (int i = 0; i < 100; i++) {
            usual.execute(() -> {
                mayEnd.acquireUninterruptibly();
                ended.release();
            });
        }
        mayEnd.release(50);
        assertThat(ended.tryAcquire(50, 30, TimeUnit.SECONDS)).isTrue();
        time.passMillis(25);
        assertThat(started).as("50 tasks wait, and 50 ended within 25 ms").hasValue(1);

        time.passMillis(25);
        assertThat(started).as("none ended since").hasValue(2);
        mayEnd.release(50);
        usual.close();
    }

    @Test
    void oneThreadRunsAllTasksThatWait() {
        CallbackExecutor withoutTimer = new CallbackExecutor(LOG, new ManualScheduler(), newThread, 8);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch ran = new CountDownLatch(1_000);
        withoutTimer.gather(() -> {
            for (int i = 0; i < 1_000; i++) {
                withoutTimer.execute(() -> {
                    threads.add(Thread.currentThread());
                    ran.countDown();
                });
            }
        });
        await(ran);
        assertThat(threads).hasSize(1);
        withoutTimer.close();
    }

    @Test
    void aTaskThatStaysBlockedDelaysOnlyTheFirstTaskAfterIt() {
        ManualScheduler time = new ManualScheduler();
        CallbackExecutor manual = new CallbackExecutor(LOG, time, newThread, 8);
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        manual.execute(() -> {
            blocked.countDown();
            await(end);
        });
        await(blocked);
        for (int i = 0; i < 5; i++) {
            CountDownLatch ran = new CountDownLatch(1);
            manual.execute(ran::countDown);
            if (i == 0) {
                time.passMillis(25);
            }
            await(ran);
        }
        end.countDown();
        manual.close();
    }

    @Test
    void threadsAreAddedWhenManyTasksBlockBriefly() throws InterruptedException {
        ManualScheduler time = new ManualScheduler();
        CallbackExecutor manual = new CallbackExecutor(LOG, time, newThread, 8);
        Semaphore mayEnd = new Semaphore(0);
        Semaphore began = new Semaphore(0);
        for (int i = 0; i < 100; i++) {
            manual.execute(() -> {
                began.release();
                mayEnd.acquireUninterruptibly();
            });
        }
        mayEnd.release(2);
        began.acquire(3);
        time.passMillis(25);
        assertThat(started).as("97 tasks wait, and 2 ended").hasValue(2);
        mayEnd.release(98);
        manual.close();
    }

    @Test
    void atTheLimitTasksWaitUntilAnotherReturns() {
        CountDownLatch blocked = new CountDownLatch(8);
        CountDownLatch end = new CountDownLatch(1);
        for (int i = 0; i < 8; i++) {
            executor.execute(() -> {
                blocked.countDown();
                await(end);
            });
        }
        await(blocked);
        CountDownLatch last = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            executor.execute(last::countDown);
        }
        end.countDown();
        await(last);
        assertThat(started).hasValue(8);
    }

    @Test
    void aTaskThatFailsOrLeavesItsThreadInterruptedDisturbsNoOther() {
        CountDownLatch ran = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            executor.execute(() -> {
                if (!Thread.currentThread().isInterrupted()) {
                    ran.countDown();
                }
                Thread.currentThread().interrupt();
                throw new AssertionError("thrown by the test's callback");
            });
        }
        await(ran);
    }

    @Test
    void allIdleThreadsEndWhenItIsClosed() throws InterruptedException {
        int count = 16;
        CallbackExecutor many = new CallbackExecutor(LOG, scheduler, newThread, count);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch running = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            many.execute(() -> {
                threads.add(Thread.currentThread());
                running.countDown();
                await(running);
            });
        }
        await(running);
        Thread.sleep(200); // until the threads wait for work

        many.close();

        for (Thread thread : threads) {
            thread.join(5_000);
            assertThat(thread.isAlive()).isFalse();
        }
    }

    @Test
    void aTaskThatWaitsBehindBlockedTasksRunsWhenItIsClosed() {
        CallbackExecutor withoutTimer = new CallbackExecutor(LOG, new ManualScheduler(), newThread, 8);
        CountDownLatch last = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            withoutTimer.execute(() -> {
                await(last);
                ended.countDown();
            });
        }
        withoutTimer.execute(last::countDown);

        withoutTimer.close();

        await(ended);
    }

    @Test
    void theTasksOfACloseShareTheirThreads() {
        CallbackExecutor large = new CallbackExecutor(LOG, new ManualScheduler(), newThread, 1_000);
        large.close();
        CountDownLatch ran = new CountDownLatch(100_000);
        for (int i = 0; i < 100_000; i++) {
            large.execute(ran::countDown);
        }

        await(ran);
        assertThat(started).hasValueLessThan(1_000);
    }

    @Test
    void whatComesAfterItIsClosedStillRuns() {
        scheduler.close();
        executor.close();
        CountDownLatch ran = new CountDownLatch(2);
        executor.execute(ran::countDown);
        noThreads.set(true);
        executor.execute(ran::countDown);
        await(ran);
    }
}
