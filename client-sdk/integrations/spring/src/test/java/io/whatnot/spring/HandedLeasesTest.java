package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import io.whatnot.spring.LeasesInTransactionsTest.Form;
import io.whatnot.testing.LocalCluster;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** A thread acquires a lease and hands it to a worker. Its next request must not enter that lease. */
@Timeout(60)
@SuppressWarnings("try") // a lease is used by being held
final class HandedLeasesTest {
    private final LocalCluster cluster = new LocalCluster();
    private final NamespaceManager whatnot = cluster.client("own");
    private final Namespace shop = whatnot.namespace("shop");
    private final LeaseRequest export = shop.lease("/export");
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
            .withBean(NamespaceManager.class, () -> whatnot);

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workersThatGetTheirLeasesFromOneThreadTakeTurns(boolean isCached) throws Exception {
        AtomicInteger inside = new AtomicInteger();
        List<Integer> seen = new CopyOnWriteArrayList<>();
        try (ExecutorService workers = Executors.newFixedThreadPool(4)) {
            for (int message = 0; message < 50; message++) {
                LeaseContext lease = (isCached ? export.cached() : export).acquire();
                seen.add(inside.incrementAndGet());
                workers.execute(() -> {
                    try (lease) {
                        inside.decrementAndGet();
                    }
                });
            }
        }
        assertThat(seen).hasSize(50).containsOnly(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CALL", "ACQUIRE", "LOCK", "READ_LOCK", "REGISTRY"})
    void aRequestThatWaitsForItsOwnThreadEndsAfterThirtySeconds(Form form) throws Exception {
        FutureTask<?> nested = startWaiting(() -> {
            try (LeaseContext outer = shop.lease("/locks").prefix().acquire()) {
                form.use.around(shop, () -> {});
                return "entered";
            }
        });
        cluster.pass(Duration.ofSeconds(29));
        assertThat(nested).isNotDone();
        cluster.pass(Duration.ofSeconds(2));
        assertThatThrownBy(nested::get)
                .hasCauseInstanceOf(LockTimeoutException.class)
                .hasMessageContainingAll("this thread has acquired", "call(...)", "owner(...)");
    }

    @Test
    void itsWaitTimeCanBeLongerAndTheEndOfTheLeaseEndsIt() throws Exception {
        FutureTask<?> next = startWaiting(() -> {
            export.ttl(Duration.ofSeconds(40)).acquire();
            return export.waitTimeout(Duration.ofMinutes(5)).acquire().isHeld();
        });
        cluster.pass(Duration.ofSeconds(35));
        assertThat(next).isNotDone();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(next.get()).isEqualTo(true);
    }

    @Test
    void aWorkerNestsLocksInsideTheCallOfItsLease() throws Exception {
        for (Callable<LeaseContext> taking : List.<Callable<LeaseContext>>of(
                export.prefix()::acquire, () -> export.prefix().acquireAsync().get())) {
            try (LeaseContext handed = taking.call();
                    ExecutorService worker = Executors.newSingleThreadExecutor()) {
                LeaseContext inner = worker.submit(() ->
                                handed.call(() -> shop.lease("/export/part").call(nested -> {
                                    shop.put(
                                            "/export/part",
                                            Value.of("done"),
                                            Put.with().lease(nested));
                                    return nested;
                                })))
                        .get();
                assertThat(inner.isHeld()).isFalse();
                assertThat(handed.isHeld()).isTrue();
                assertThat(worker.submit(export::tryAcquire).get()).isEmpty();
            }
        }
    }

    /** Returns when the task waits for its own lease. */
    private static FutureTask<?> startWaiting(Callable<?> work) {
        FutureTask<?> task = new FutureTask<>(work);
        Thread thread = new Thread(task);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.WAITING
                && Stream.of(thread.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("awaitReturn")));
        return task;
    }

    @Test
    @SuppressWarnings("NullAway") // the filter only passes the response on
    void theNextWebRequestOnTheThreadIsAnotherOwner() throws Exception {
        ServletRequest request = (ServletRequest) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServletRequest.class},
                (proxy, method, none) -> DispatcherType.REQUEST);
        RequestStartFilter filter = new RequestStartFilter();
        filter.doFilter(request, null, (_, _) -> assertThatCode(export::acquire).doesNotThrowAnyException());
        filter.doFilter(
                request,
                null,
                (_, _) -> assertThatThrownBy(() -> shop.put("/export", Value.of("next")))
                        .hasMessageStartingWith("LOCKED"));
    }

    @EnableScheduling
    static class Poller {
        @Scheduled(cron = "0 0 0 1 1 *")
        void poll() {}
    }

    /** ShedLock recognizes a scheduled method by its class, and a pool's hooks look for futures. */
    @Test
    @SuppressWarnings("serial")
    void theApplicationsTasksAreNotWrapped() {
        BlockingQueue<Runnable> executed = new LinkedBlockingQueue<>();
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor() {
            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
                executed.add(task);
            }
        };
        application
                .withBean(ThreadPoolTaskExecutor.class, () -> pool)
                .withBean(Poller.class)
                .run(context -> {
                    Runnable task = () -> {};
                    pool.execute(task);
                    assertThat(executed.take()).isSameAs(task);
                    assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                            .singleElement()
                            .extracting("task.runnable.runnable")
                            .isInstanceOf(ScheduledMethodRunnable.class);
                });
    }
}
