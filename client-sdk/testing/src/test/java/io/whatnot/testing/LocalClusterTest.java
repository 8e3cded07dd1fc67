package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LossReason;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Put;
import io.whatnot.client.Recovered;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What users' tests can do to a cluster and its clients. */
@Timeout(60)
final class LocalClusterTest {
    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static <T> T soon(CompletableFuture<T> future) throws Exception {
        return future.get(10, TimeUnit.SECONDS);
    }

    // ---- clients

    @Test
    void clientsShareElementsButNotLocks() throws Exception {
        Namespace a = cluster.client("a").namespace("shop");
        Namespace b = cluster.client("b").namespace("shop");
        a.put("/x", Value.of("1"));
        assertThat(b.get("/x").orElseThrow().value().text()).isEqualTo("1");
        LeaseContext lease = a.lease("/x").acquire();
        assertThat(b.lease("/x").tryAcquire()).isEmpty();
        lease.close();
        assertThat(b.lease("/x").tryAcquire()).isPresent();
    }

    @Test
    void aClosedClientReleasesItsLocksAndItsName() throws Exception {
        Namespace b = cluster.client("b").namespace("shop");
        try (NamespaceManager a = cluster.client("a")) {
            a.namespace("shop").lease("/x").acquire();
            assertThatThrownBy(() -> cluster.client("a"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("there is a client named \"a\" already; choose another name");
        }
        assertThat(b.lease("/x").tryAcquire()).isPresent();
        cluster.client("a");
    }

    // ---- time

    @Test
    void leasesOfLivingClientsOutliveAnHour() throws Exception {
        LeaseContext lease = cluster.client("a").namespace("shop").lease("/x").acquire();
        cluster.pass(Duration.ofHours(1));
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.lost()).isNotDone();
    }

    @Test
    void aTtlThatPassesEndsALeaseAndAnElement() throws Exception {
        Namespace shop = cluster.client("a").namespace("shop");
        LeaseContext lease = shop.lease("/x").ttl(Duration.ofMinutes(5)).acquire();
        shop.put("/offer", Value.of("-10 %"), Put.with().ttl(Duration.ofHours(1)));
        cluster.pass(Duration.ofMinutes(4));
        assertThat(lease.isHeld()).isTrue();
        cluster.pass(Duration.ofMinutes(2));
        assertThat(soon(lease.lost())).isEqualTo(LossReason.EXPIRED);
        assertThat(shop.exists("/offer")).isTrue();
        cluster.pass(Duration.ofHours(1));
        assertThat(shop.exists("/offer")).isFalse();
    }

    @Test
    void timeDoesNotGoBack() {
        assertThatThrownBy(() -> cluster.pass(Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("time can't go back");
    }

    // ---- faults of a client

    @Test
    void aClientThatSleepsTooLongCanNoLongerWriteUnderItsLease() throws Exception {
        NamespaceManager sleeper = cluster.client("sleeper");
        Namespace a = sleeper.namespace("shop");
        Namespace b = cluster.client("b").namespace("shop");
        LeaseContext stale = a.lease("/x").acquire();

        cluster.pause(sleeper);
        CompletableFuture<?> late =
                a.putAsync("/x", Value.of("stale"), Put.with().lease(stale.id()));
        CompletableFuture<LeaseContext> next = b.lease("/x").acquireAsync();
        cluster.pass(Duration.ofSeconds(15));
        LeaseContext fresh = soon(next);
        assertThat(fresh.token()).isGreaterThan(stale.token());
        assertThat(stale.isHeld()).isFalse();
        assertThat(late).isNotDone();
        b.put("/x", Value.of("fresh"), Put.with().lease(fresh));

        cluster.resume(sleeper);
        soon(stale.lost());
        assertThatThrownBy(() -> soon(late)).hasCauseInstanceOf(WhatnotException.class);
        assertThat(b.get("/x").orElseThrow().value().text()).isEqualTo("fresh");
        assertThat(a.exists("/x")).isTrue(); // it goes on in a new session
    }

    @Test
    void aClientThatSleepsShortlyKeepsItsLease() throws Exception {
        NamespaceManager sleeper = cluster.client("sleeper");
        LeaseContext lease = sleeper.namespace("shop").lease("/x").acquire();
        cluster.pause(sleeper);
        cluster.pass(Duration.ofSeconds(4));
        cluster.resume(sleeper);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aClientThatIsCutOffFindsOutBeforeAnotherGetsItsLock() throws Exception {
        NamespaceManager lonely = cluster.client("lonely");
        LeaseContext lease = lonely.namespace("shop").lease("/x").acquire();
        CompletableFuture<LeaseContext> next =
                cluster.client("b").namespace("shop").lease("/x").acquireAsync();
        cluster.partition(lonely);
        while (lease.isHeld()) {
            assertThat(next).isNotDone();
            cluster.pass(Duration.ofMillis(100));
        }
        assertThat(soon(lease.lost())).isEqualTo(LossReason.UNPROVEN);
        cluster.pass(Duration.ofSeconds(2));
        soon(next).close();

        cluster.heal(lonely);
        assertThat(lonely.namespace("shop").lease("/x").acquire().isHeld()).isTrue();
    }

    @Test
    void requestsOfAClientThatIsCutOffFailInTheirTime() {
        NamespaceManager lonely = cluster.client("lonely", options -> options.requestTimeout(Duration.ofSeconds(7)));
        cluster.partition(lonely);
        CompletableFuture<?> put = lonely.namespace("shop").putAsync("/x", Value.of("1"), Put.with());
        cluster.pass(Duration.ofSeconds(6));
        assertThat(put).isNotDone();
        cluster.pass(Duration.ofSeconds(2));
        assertThatThrownBy(() -> soon(put)).hasCauseInstanceOf(WhatnotException.class);
    }

    @Test
    void aClientIsToldThatItsSessionExpired() throws Exception {
        CompletableFuture<LossReason> told = new CompletableFuture<>();
        NamespaceManager a = cluster.client("a", options -> options.onSessionLost(told::complete));
        LeaseContext lease = a.namespace("shop").lease("/x").acquire();
        a.namespace("shop").put("/members/a", Value.of("here"), Put.with().ephemeral());
        cluster.expire(a);
        assertThat(soon(told)).isEqualTo(LossReason.REVOKED);
        assertThat(soon(lease.lost())).isEqualTo(LossReason.REVOKED);
        assertThat(a.namespace("shop").exists("/members/a")).isFalse();
    }

    @Test
    void aClientWithoutASessionHasNoneToExpire() {
        NamespaceManager a = cluster.client("a");
        assertThatThrownBy(() -> cluster.expire(a))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("client \"a\" has no session yet; let it make a request first");
    }

    @Test
    void clientsOfOthersAreRefused() {
        try (NamespaceManager other = NamespaceManager.local()) {
            assertThatThrownBy(() -> cluster.pause(other))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("use one that client(...) of the same cluster has returned");
        }
    }

    // ---- faults of the cluster

    @Test
    void aClusterThatLosesItsMemoryForgetsElementsAndClientsGetTheirLeasesBack() throws Exception {
        CompletableFuture<Recovered> told = new CompletableFuture<>();
        Namespace a = cluster.client("a", options -> options.onRecovered(told::complete))
                .namespace("shop");
        Namespace b = cluster.client("b").namespace("shop");
        LeaseContext lease = a.lease("/x").acquire();
        b.put("/y", Value.of("1"));

        cluster.loseMemory();
        assertThat(soon(told).kept()).containsExactly(lease);
        CompletableFuture<LeaseContext> other = b.lease("/z").acquireAsync();
        cluster.pass(Duration.ofSeconds(15));
        soon(other);
        assertThat(b.exists("/y")).isFalse();
        assertThat(lease.isHeld()).isTrue();
        assertThat(b.lease("/x").tryAcquire()).isEmpty();

        cluster.loseMemory();
        cluster.pass(Duration.ofSeconds(15));
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void watchesGoOnAfterAPartition() throws Exception {
        NamespaceManager a = cluster.client("a");
        Namespace b = cluster.client("b").namespace("shop");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        b.register("/other");
        soon(a.namespace("shop")
                .watch("/x")
                .start((revision, events) -> events.forEach(event -> seen.add(event.change() + " " + event.path())))
                .started());
        cluster.partition(a);
        b.put("/x", Value.of("1"));
        cluster.pass(Duration.ofSeconds(20));
        assertThat(seen).isEmpty();
        cluster.heal(a);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(seen.poll(10, TimeUnit.SECONDS)).isEqualTo("ADDED /x");
    }
}
