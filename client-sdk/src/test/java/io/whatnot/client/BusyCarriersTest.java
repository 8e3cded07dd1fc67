package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.internal.ManagerBuilder;
import io.whatnot.client.internal.wire.InProcessWire;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client works while the application leaves no carrier for its virtual threads, or blocks its log. */
@Timeout(60)
final class BusyCarriersTest {
    /** Virtual threads that compute on all carriers until they are closed. */
    private static final class BusyCarriers implements AutoCloseable {
        private volatile boolean isClosed;

        BusyCarriers() throws InterruptedException {
            int carriers = Runtime.getRuntime().availableProcessors();
            CountDownLatch running = new CountDownLatch(carriers);
            for (int i = 0; i < carriers; i++) {
                Thread.startVirtualThread(() -> {
                    running.countDown();
                    while (!isClosed) {
                        Thread.onSpinWait();
                    }
                });
            }
            running.await();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    /** Makes the next request stop under the client's lock. */
    private static final class Gate implements Tracing {
        final AtomicBoolean isArmed = new AtomicBoolean();
        final CompletableFuture<Void> reached = new CompletableFuture<>();
        final CompletableFuture<Void> open = new CompletableFuture<>();

        @Override
        public Span send(String kind) {
            if (isArmed.getAndSet(false)) {
                reached.complete(null);
                open.join();
            }
            return Span.NONE;
        }

        @Override
        public Span receive(String kind, String context) {
            return Span.NONE;
        }
    }

    private static void awaitParked(List<Thread> threads) {
        await().until(() -> threads.stream().allMatch(thread -> thread.getState() == Thread.State.WAITING));
    }

    @Test
    @SuppressWarnings("try") // the carriers are busy in the block
    void platformThreadsDoNotWaitBehindVirtualThreadsWithoutACarrier() throws Exception {
        Gate gate = new Gate();
        try (NamespaceManager client =
                NamespaceManager.builder().withTracing(gate).local()) {
            Namespace shop = client.namespace("shop");
            LeaseContext lease = shop.lease("/leader").acquire();
            Runnable put = () -> shop.putAsync("/a", Value.of("1"), Put.with()).join();
            gate.isArmed.set(true);
            Thread.ofPlatform().start(put);
            gate.reached.get();
            List<Thread> virtual = Stream.generate(() -> Thread.startVirtualThread(put))
                    .limit(5)
                    .toList();
            awaitParked(virtual);
            Thread behind = Thread.ofPlatform().start(put);
            awaitParked(List.of(behind));

            try (BusyCarriers busy = new BusyCarriers()) {
                gate.open.complete(null);

                assertThat(behind.join(Duration.ofSeconds(20))).isTrue();
                client.admin().revoke(lease.id());
                assertThat(lease.lost()).succeedsWithin(20, TimeUnit.SECONDS);
            }
            for (Thread thread : virtual) {
                assertThat(thread.join(Duration.ofSeconds(20))).isTrue();
            }
        }
    }

    @Test
    void aVirtualThreadSendsNoFrameItself() throws Exception {
        FakeCluster cluster = new FakeCluster(InProcessWire.ENDPOINT);
        CompletableFuture<Thread> sender = new CompletableFuture<>();
        cluster.nodes().getFirst().onConnect(() -> sender.complete(Thread.currentThread()));
        try (NamespaceManager client =
                new ManagerBuilder().within(cluster, cluster.clock, cluster.clock.wallClock(), () -> {})) {
            FutureTask<?> put = new FutureTask<>(() -> client.namespace("shop").put("/a", Value.of("1")));

            Thread.startVirtualThread(put);

            put.get();
            assertThat(sender.get().isVirtual()).isFalse();
        }
    }

    @Test
    void aBlockedLogDelaysNoRequest() throws Exception {
        CompletableFuture<Void> writable = new CompletableFuture<>();
        CompletableFuture<String> written = new CompletableFuture<>();
        System.Logger blocked = new System.Logger() {
            @Override
            public String getName() {
                return "blocked";
            }

            @Override
            public boolean isLoggable(Level level) {
                return level.getSeverity() >= Level.INFO.getSeverity();
            }

            @Override
            public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
                writable.join();
                written.complete(message);
            }

            @Override
            public void log(Level level, @Nullable ResourceBundle bundle, String format, Object... parameters) {
                throw new AssertionError(format);
            }
        };
        try (NamespaceManager client =
                NamespaceManager.builder().withLogger(blocked).local()) {
            var put = CompletableFuture.supplyAsync(
                            () -> client.namespace("shop").putAsync("/a", Value.of("1"), Put.with()))
                    .thenCompose(answer -> answer);
            try {
                assertThat(put).succeedsWithin(20, TimeUnit.SECONDS);
            } finally {
                writable.complete(null);
            }
            assertThat(written.get()).contains("connected to");
        }
    }
}
