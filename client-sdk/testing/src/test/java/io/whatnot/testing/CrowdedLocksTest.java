package io.whatnot.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseRequest;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What one entry can't decide or finish still reaches the clients, without a further request. */
@Timeout(60)
final class CrowdedLocksTest {
    private final LocalCluster cluster = new LocalCluster();
    private final NamespaceManager whatnot = cluster.client("crowd");
    private final Namespace ns = whatnot.namespace("shop");

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<CompletableFuture<LeaseContext>> queue(int count, IntFunction<LeaseRequest> requests)
            throws InterruptedException {
        CountDownLatch queued = new CountDownLatch(count);
        List<CompletableFuture<LeaseContext>> leases = IntStream.range(0, count)
                .mapToObj(i ->
                        requests.apply(i).onQueued(place -> queued.countDown()).acquireAsync())
                .toList();
        queued.await();
        return leases;
    }

    @Test
    void theLeaderBreaksADeadlockOfManyOwners() throws Exception {
        int size = 700;
        for (int i = 0; i < size; i++) {
            ns.lease("/" + i).owner("o" + i).acquire();
        }
        queue(size - 1, i -> ns.lease("/" + (i + 1)).owner("o" + i));

        assertThatThrownBy(() -> ns.lease("/0").owner("o" + (size - 1)).acquire())
                .isInstanceOfSatisfying(
                        WhatnotException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DEADLOCK))
                .hasMessageContaining("700 owners");
    }

    @Test
    void allRequestsBelowAPrefixAreGranted() throws Exception {
        LeaseContext all = ns.lease("/a").prefix().acquire();
        List<CompletableFuture<LeaseContext>> waiting =
                queue(6_000, i -> ns.lease("/a/" + i).owner("o" + i));

        all.close();

        assertThat(waiting).allMatch(lease -> lease.join().isHeld());
    }

    @Test
    void anAdministratorDropsACrowdedNamespaceInSteps() throws Exception {
        ns.register("/element");
        ns.lease("/").prefix().acquire();
        List<CompletableFuture<LeaseContext>> waiting =
                queue(9_000, i -> ns.lease("/a/" + i).owner("o" + i));
        try (NamespaceManager other = cluster.client("other")) {
            queue(2_000, i -> other.namespace("shop").lease("/b/" + i).owner("o" + i));

            assertThatThrownBy(() -> whatnot.dropNamespace("shop")).hasMessageContaining("TOO_MANY_WAITERS");
            assertThat(ns.exists("/element")).isTrue();
            whatnot.admin().dropNamespace("shop");
        }

        assertThat(waiting)
                .allMatch(lease ->
                        lease.handle((granted, failure) -> failure != null).join());
    }

    @Test
    void anAdministratorDropsANamespaceWithManyLeases() throws Exception {
        for (int session = 0; session < 4; session++) {
            Namespace own = cluster.client("holder" + session).namespace("shop");
            IntStream.range(session * 8_000, (session + 1) * 8_000)
                    .mapToObj(i -> own.lease("/a/" + i).acquireAsync())
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        whatnot.admin().dropNamespace("shop");

        assertThat(whatnot.namespaces()).isEmpty();
    }
}
