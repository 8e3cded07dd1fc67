package io.whatnot.node.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GrowingPoolTest {
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private volatile boolean isShortOfThreads;
    private final GrowingPool pool = new GrowingPool("growing", 1, 3);

    GrowingPoolTest() {
        pool.setThreadFactory(this::thread);
    }

    private Thread thread(Runnable work) {
        if (isShortOfThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return new Thread(work, "growing");
    }

    /** Keeps this many threads busy until {@link #mayEnd}. */
    private void occupy(int count) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            pool.submit(() -> {
                running.countDown();
                return mayEnd.await(1, TimeUnit.MINUTES);
            });
        }
        assertThat(running.await(1, TimeUnit.MINUTES)).isTrue();
    }

    private long alive() {
        return pool.getPoolSize();
    }

    @AfterEach
    void stop() throws InterruptedException {
        pool.shutdownNow();
        assertThat(pool.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void growsUpToItsLimitWhileTasksBlockAndShrinksAfterwards() throws Exception {
        occupy(3);
        Future<String> fourth = pool.submit(() -> "done");
        assertThat(alive()).isEqualTo(3);
        assertThat(fourth).isNotDone();

        mayEnd.countDown();

        assertThat(fourth.get(1, TimeUnit.MINUTES)).isEqualTo("done");
        await().until(() -> alive() == 1);
    }

    @Test
    void anIdleThreadIsUsedBeforeANewOne() throws Exception {
        for (int i = 0; i < 3; i++) {
            await().pollDelay(Duration.ZERO).until(() -> ((TransferQueue<?>) pool.getQueue()).hasWaitingConsumer());
            pool.submit(() -> {}).get(1, TimeUnit.MINUTES);
        }

        assertThat(pool.getLargestPoolSize()).isOne();
    }

    @Test
    void withoutNewThreadsItRunsAllTasksInOrder() throws Exception {
        isShortOfThreads = true;
        List<Integer> done = new CopyOnWriteArrayList<>();
        occupy(1);
        IntStream.range(0, 5).forEach(i -> pool.execute(() -> done.add(i)));

        mayEnd.countDown();
        pool.shutdown();

        assertThat(pool.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(done).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void stoppingAtOnceInterruptsRunningTasksAndDropsTheOthers() throws Exception {
        occupy(3);
        pool.execute(() -> {});

        assertThat(pool.shutdownNow()).hasSize(1);

        await().until(() -> alive() == 0);
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
