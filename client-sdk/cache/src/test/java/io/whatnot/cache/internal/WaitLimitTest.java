package io.whatnot.cache.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callers whose steps have become slow depend on no thread that the application can block. */
@Timeout(60)
final class WaitLimitTest {
    private record Cache(String name, AtomicInteger slowSteps) implements WaitLimit.Subject {}

    private final WaitLimit limit = new WaitLimit("waiting_max", Duration.ofMillis(20));
    private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();

    @AfterEach
    void freeAllThreads() {
        endOfTest.complete(null);
    }

    private static Cache cache() {
        return new Cache("products", new AtomicInteger());
    }

    /** Returns the name of the thread on which a refused caller goes on. The caller then blocks that thread. */
    private String refuseACaller() throws Exception {
        Thread test = Thread.currentThread();
        while (true) {
            CompletableFuture<Thread> told = new CompletableFuture<>();
            limit.limit(List.of(cache()), new CompletableFuture<>()).exceptionally(refusal -> {
                told.complete(Thread.currentThread());
                return Thread.currentThread().equals(test) ? null : endOfTest.join();
            });
            if (!told.get().equals(test)) { // otherwise the refusal was faster than this thread
                return told.get().getName();
            }
        }
    }

    @Test
    void refusedCallersGoOnOnThreadsOfWhatnotAndMayBlockThem() throws Exception {
        limit.waitingMax(0);
        for (int callers = 0; callers < 30; callers++) {
            assertThat(refuseACaller()).startsWith("whatnot-");
        }
    }

    @Test
    void aSlowStepFreesItsCallerWhenItEnds() throws Exception {
        Cache cache = cache();
        CompletableFuture<Void> step = new CompletableFuture<>();
        CompletableFuture<Void> limited = limit.limit(List.of(cache), step);
        while (cache.slowSteps().get() == 0) {
            Thread.sleep(1);
        }
        assertThat(limited).isNotDone();

        step.complete(null);
        limited.get();
        assertThat(cache.slowSteps()).hasValue(0);
    }
}
