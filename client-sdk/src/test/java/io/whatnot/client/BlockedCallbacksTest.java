package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Revision;
import io.whatnot.core.model.Value;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Users' code may block wherever it is called, and then holds up nobody else. */
@Timeout(60)
final class BlockedCallbacksTest {
    private final NamespaceManager whatnot = NamespaceManager.local();
    private final Namespace ns = whatnot.namespace("shop");
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void close() {
        end.countDown();
        whatnot.close();
    }

    private void block() {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }

    @Test
    void moreBlockedListenersThanCallbacksHaveThreadsDelayNoFutureAndNoOtherWatch() throws Exception {
        LeaseContext lease = ns.lease("/x").acquire();
        CompletableFuture<?> lost = lease.lost();
        CompletableFuture<Revision> change = new CompletableFuture<>();
        get(ns.watch("/a").start((at, events) -> change.complete(at)).started());
        CountDownLatch blocked = new CountDownLatch(1_050);
        for (int i = 0; i < 1_050; i++) {
            get(ns.watch("/b")
                    .start((at, events) -> {
                        blocked.countDown();
                        block();
                    })
                    .started());
        }
        ns.put("/b", Value.of("1"));
        assertThat(blocked.await(40, TimeUnit.SECONDS)).as("all of them block").isTrue();

        whatnot.admin().revoke(lease.id());

        assertThat(get(lost)).isNotNull();
        assertThat(get(ns.putAsync("/a", Value.of("1"), Put.with())).revision()).isEqualTo(get(change));
    }

    @Test
    void callbacksThatBlockKeepNobodyFromHearingOfALossAChangeOrAnAnswer() throws Exception {
        LeaseContext lease = ns.lease("/x").acquire();
        CompletableFuture<String> change = new CompletableFuture<>();
        get(ns.watch("/a")
                .start((at, events) -> change.complete(events.get(0).path().toString()))
                .started());
        LeaseContext busy = ns.lease("/busy").acquire();
        CountDownLatch blocked = new CountDownLatch(100);
        for (int i = 0; i < 50; i++) {
            ns.watch("/b").start((at, events) -> {
                blocked.countDown();
                block();
            });
            ns.lease("/busy").shared().acquireAsync().thenRun(() -> {
                blocked.countDown();
                block();
            });
        }
        ns.put("/b", Value.of("1"));
        busy.releaseAsync();
        assertThat(blocked.await(20, TimeUnit.SECONDS)).as("all of them block").isTrue();

        ns.put("/a", Value.of("1"));
        assertThat(get(change)).isEqualTo("/a");
        assertThat(get(ns.getAsync("/a", Consistency.LINEARIZABLE))).isPresent();
        whatnot.admin().revoke(lease.id());
        assertThat(get(lease.lost())).isEqualTo(LossReason.REVOKED);
    }

    @Test
    void whoeverAsksForALossIsToldThoughAnotherBlocksWhenToldOfIt() throws Exception {
        LeaseContext lease = ns.lease("/x").acquire();
        CountDownLatch told = new CountDownLatch(2);
        for (CompletableFuture<LossReason> each : List.of(lease.lost(), lease.lost())) {
            each.thenRun(() -> {
                told.countDown();
                block();
            });
        }
        whatnot.admin().revoke(lease.id());
        assertThat(told.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void callbacksAndListenersFindTheClassesOfTheApplicationThatMadeTheClient() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader application = new URLClassLoader(new URL[0], before)) {
            Thread.currentThread().setContextClassLoader(application);
            try (NamespaceManager client = NamespaceManager.local()) {
                Thread.currentThread().setContextClassLoader(before);
                Namespace shop = client.namespace("shop");
                CompletableFuture<ClassLoader> listener = new CompletableFuture<>();
                get(shop.watch("/a")
                        .start((at, events) ->
                                listener.complete(Thread.currentThread().getContextClassLoader()))
                        .started());
                CompletableFuture<ClassLoader> queued = new CompletableFuture<>();
                LeaseContext held = shop.lease("/x").acquire();
                shop.lease("/x")
                        .onQueued(position ->
                                queued.complete(Thread.currentThread().getContextClassLoader()))
                        .acquireAsync();
                assertThat(get(queued)).isSameAs(application);
                CompletableFuture<ClassLoader> lost = new CompletableFuture<>();
                held.lost().thenRun(() -> lost.complete(Thread.currentThread().getContextClassLoader()));
                client.admin().revoke(held.id());
                assertThat(get(lost)).isSameAs(application);
                shop.put("/a", Value.of("1"));
                assertThat(get(listener)).isSameAs(application);
            } finally {
                Thread.currentThread().setContextClassLoader(before);
            }
        }
    }
}
