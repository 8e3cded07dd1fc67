package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** A request or task takes a lease and leaves it open, as if it had handed it to another thread. The next one is another owner. */
@Timeout(60)
@SuppressWarnings("try") // a lease is used by being held
final class HandedLeasesTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace shop = whatnot.namespace("shop");
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WhatnotAutoConfiguration.class))
            .withBean(NamespaceManager.class, () -> whatnot);

    @AfterEach
    void close() {
        whatnot.close();
    }

    @Test
    @SuppressWarnings("NullAway") // the filter only passes the response on
    void theNextRequestOnTheThreadIsAnotherOwner() {
        ServletRequest request = (ServletRequest) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ServletRequest.class},
                (proxy, method, none) -> DispatcherType.REQUEST);

        application.run(context -> assertThatTasksAreOwners(task -> {
            try {
                context.getBean(RequestStartFilter.class).doFilter(request, null, (same, response) -> task.run());
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }));
    }

    @Test
    void theNextTaskOfAPoolIsAnotherOwnerAndKeepsItsDecorator() {
        AtomicInteger decorated = new AtomicInteger();
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
        pool.setTaskDecorator(task -> {
            decorated.incrementAndGet();
            return task;
        });

        application.withBean(ThreadPoolTaskExecutor.class, () -> pool).run(context -> assertThatTasksAreOwners(pool));

        assertThat(decorated).hasValue(3);
    }

    @EnableScheduling
    static class Poller {
        final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

        @Scheduled(fixedDelay = 1)
        void poll() {
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            }
        }
    }

    @Test
    void theNextFiringOfAScheduledMethodIsAnotherOwner() {
        application
                .withBean(Poller.class)
                .run(context -> assertThatTasksAreOwners(context.getBean(Poller.class).tasks::add));
    }

    private void assertThatTasksAreOwners(Executor thread) throws Exception {
        LeaseContext handed = in(thread, () -> {
            LeaseContext lease = shop.lease("/export").acquire();
            shop.lease("/export").call(nested -> shop.put("/export", Value.of("within the task")));
            return lease;
        });

        in(thread, () -> {
            assertThatThrownBy(shop.lease("/export").waitTimeout(Duration.ofMillis(1))::acquire)
                    .isInstanceOf(LockTimeoutException.class);
            return assertThatThrownBy(() -> shop.put("/export", Value.of("next")))
                    .isInstanceOf(WhatnotException.class)
                    .hasMessageStartingWith("LOCKED");
        });
        handed.close();
        assertThat(in(thread, shop.lease("/export")::tryAcquire)).isPresent();
    }

    private static <T> T in(Executor thread, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        thread.execute(task);
        return task.get();
    }

    private record Urgent(int rank, Consumer<Integer> work) implements Runnable, Comparable<Urgent> {
        @Override
        public void run() {
            work.accept(rank);
        }

        @Override
        public int compareTo(Urgent other) {
            return Integer.compare(rank, other.rank);
        }
    }

    @Test
    @SuppressWarnings("serial")
    void aPoolThatSortsItsTasksStillGetsThem() {
        List<Integer> ran = new CopyOnWriteArrayList<>();
        ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor() {
            @Override
            protected BlockingQueue<Runnable> createQueue(int capacity) {
                return new PriorityBlockingQueue<>();
            }
        };

        application.withBean(ThreadPoolTaskExecutor.class, () -> pool).run(context -> {
            List.of(1, 2, 3).forEach(rank -> pool.execute(new Urgent(rank, ran::add)));
            await().until(() -> ran.size() == 3);
        });
    }
}
