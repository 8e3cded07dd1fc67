package io.whatnot.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ProcessUsageTest {
    @Test
    void workTakesProcessorTime() {
        long before = ProcessUsage.now().cpuNanos().orElseThrow();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (ProcessUsage.now().cpuNanos().orElseThrow() - before < TimeUnit.MILLISECONDS.toNanos(50)) {
            assertThat(System.nanoTime()).isLessThan(end);
        }
    }

    @Test
    void eachWaitOfAThreadIsAContextSwitchThatStillCountsAfterItsEnd() throws InterruptedException {
        if (!Files.exists(Path.of("/proc/self/task"))) {
            assertThat(ProcessUsage.now().contextSwitches()).isEmpty();
            return;
        }
        int sleeps = 200;
        CountDownLatch slept = new CountDownLatch(1);
        CountDownLatch counted = new CountDownLatch(1);
        Thread sleeper = new Thread(() -> {
            try {
                for (int i = 0; i < sleeps; i++) {
                    TimeUnit.MILLISECONDS.sleep(1);
                }
                slept.countDown();
                counted.await(); // a sample can only see threads that are alive
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        long before = ProcessUsage.now().contextSwitches().orElseThrow();
        sleeper.start();
        slept.await();
        long whileAlive = ProcessUsage.now().contextSwitches().orElseThrow();
        counted.countDown();
        sleeper.join();
        TimeUnit.MILLISECONDS.sleep(50); // Linux removes the thread a moment after join() returns

        assertThat(whileAlive - before).isGreaterThanOrEqualTo(sleeps);
        assertThat(ProcessUsage.now().contextSwitches().orElseThrow()).isGreaterThanOrEqualTo(whileAlive);
    }
}
