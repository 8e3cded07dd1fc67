package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes under cached leases, and against them. */
@Timeout(60)
final class CachedLeaseChangesTest extends CachingClients {
    private static final Value X = Value.of("x");

    private static void assertRefused(CompletableFuture<?> change, ErrorCode code) {
        assertThat(failureOf(change))
                .isInstanceOfSatisfying(
                        WhatnotException.class, why -> assertThat(why.code()).isEqualTo(code));
    }

    @Test
    void theUserWritesWithOrWithoutNamingTheLeaseAndItStaysCached() throws Exception {
        try (LeaseContext a = ns.lease("/a").cached().acquire();
                LeaseContext b = ns.lease("/b").cached().acquire()) {
            ns.put("/a", X);
            ns.put("/b", X);
            assertThat(ns.putAsync("/a", X, Put.with().lease(a))).isCompleted();
            assertThat(List.of(caching(a), caching(b))).containsOnly(Caching.CACHED);
        }
    }

    @Test
    void aTransactionPassesAllLeasesOfItsOwner() throws Exception {
        ns.lease("/a").cached().acquire();
        ns.lease("/b").cached().shared().acquire();
        ns.lease("/c").acquire();
        assertThat(ns.transact()
                        .then(Op.put("/a", X), Op.put("/b", X), Op.put("/c", X))
                        .commit()
                        .succeeded())
                .isTrue();
    }

    @Test
    void aChangeDoesNotFailBecauseOfItsOwnersUseThatEndsBeforeTheAnswer() {
        LeaseContext anns = granted(ns.lease("/a").cached().shared().owner("ann"));
        LeaseContext bobs = granted(ns.lease("/a").cached().shared().owner("bob"));
        tried(others.lease("/a")); // after this recall, the cluster knows only that the lease is in use
        bobs.close();
        List<FakeCall> puts = new ArrayList<>();
        node.next(FakeCall.of(ElementCommand.Put.class), puts::add);
        CompletableFuture<?> put = ns.putAsync("/a", X, Put.with().owner("ann"));
        Result refused = puts.get(0).carryOut();
        anns.close();
        puts.get(0).answer(refused);
        assertThat(put).isCompleted();
    }

    @Test
    void aClosedUseCannotWriteDuringTheNextOne() {
        LeaseContext closed = idle(ns.lease("/a").prefix());
        LeaseContext open = granted(ns.lease("/a").prefix().cached());
        assertRefused(ns.putAsync("/a", X, Put.with().lease(closed)), ErrorCode.LEASE_LOST);
        assertRefused(ns.putAsync("/a", X, Put.with().lease(closed.id())), ErrorCode.STALE_TOKEN);
        assertRefused(
                ns.prunePolicyAsync("/a", Prune.idleAfter(Duration.ofHours(1)).lease(closed)), ErrorCode.STALE_TOKEN);
        assertThat(ns.transact().when(Compare.held(closed)).commitAsync().join().succeeded())
                .isFalse();
        assertThat(ns.transact().when(Compare.held(open)).commitAsync().join().succeeded())
                .isTrue();
        assertThat(ns.putAsync("/a", X, Put.with().lease(open.id()))).isCompleted();
    }

    private static LeaseId copyOfId(LeaseContext use) {
        return new LeaseId(use.id().session(), use.id().sequence());
    }

    @Test
    void anEqualIdNamesTheOpenUse() throws Exception {
        for (int round = 0; round < 3; round++) {
            try (LeaseContext use = ns.lease("/a").cached().acquire()) {
                ns.put("/a", X, Put.with().lease(copyOfId(use)));
                assertThat(ns.transact()
                                .when(Compare.held(copyOfId(use)))
                                .commit()
                                .succeeded())
                        .isTrue();
                assertThat(caching(use)).isEqualTo(Caching.CACHED);
            }
        }
    }

    @Test
    void anEqualIdAlsoWorksForAnotherOwnerAndEndsWithItsUse() throws Exception {
        idle(ns.lease("/a"));
        LeaseId last = null;
        for (int round = 0; round < 3; round++) {
            try (LeaseContext use = ns.lease("/a").cached().acquire()) {
                assertThat(ns.putAsync("/a", X, Put.with().lease(copyOfId(use))))
                        .isCompleted();
                if (last != null) {
                    assertRefused(ns.putAsync("/a", X, Put.with().lease(last)), ErrorCode.STALE_TOKEN);
                }
                last = copyOfId(use);
            }
        }
    }

    @Test
    void theIdOfAClosedUseIsNotTakenForThatOfTheNextOne() throws Exception {
        LeaseContext closed = ns.lease("/a").cached().acquire();
        LeaseId own = closed.id();
        LeaseId copy = copyOfId(closed);
        closed.close();
        assertRefused(ns.putAsync("/a", X, Put.with().lease(copy)), ErrorCode.STALE_TOKEN);

        assertThat(ns.lease("/a").cached().acquire().id()).isEqualTo(own);
        assertThat(ns.transact().when(Compare.held(own)).commit().succeeded()).isFalse();
        assertThat(failureOf(ns.putAsync("/a", X, Put.with().lease(copy))))
                .hasMessageContainingAll("STALE_TOKEN", "may be from a use that has ended", "name the LeaseContext");
    }

    @Test
    void aReaderCannotWriteWhileAnotherOwnerSharesItsLease() {
        LeaseContext anns = granted(ns.lease("/a").shared().cached().owner("ann"));
        LeaseContext bobs = granted(ns.lease("/a").shared().cached().owner("bob"));
        assertRefused(ns.putAsync("/a", X, Put.with().lease(anns)), ErrorCode.LOCKED);
        assertRefused(ns.putAsync("/a", X, Put.with().owner("ann")), ErrorCode.LOCKED);
        bobs.close();
        assertThat(ns.putAsync("/a", X, Put.with().lease(anns))).isCompleted();
    }

    @Test
    void theNextUseWaitsForTheWritesOfTheLastOne() {
        LeaseContext first = granted(ns.lease("/a").cached());
        List<FakeCall> held = new ArrayList<>();
        node.next(FakeCall.of(ElementCommand.Put.class), held::add);
        ns.putAsync("/a", X, Put.with().lease(first));
        CompletableFuture<Void> closed = first.releaseAsync();
        CompletableFuture<LeaseContext> second = ns.lease("/a").cached().acquireAsync();
        assertThat(second).isNotDone();
        assertThat(closed).isNotDone();
        held.get(0).carryOutAndAnswer();
        assertThat(closed).isCompleted();
        assertThat(second.getNow(null).token()).isEqualTo(first.token());
    }

    @Test
    void aWriteWithAnUnknownOutcomeEndsTheLease() {
        LeaseContext first = granted(ns.lease("/a").cached());
        node.every(FakeCall.of(ElementCommand.Put.class), FakeCall.requestLost());
        CompletableFuture<?> put = ns.putAsync("/a", X, Put.with().lease(first));
        first.releaseAsync();
        LeaseContext second = cluster.await(ns.lease("/a").cached().acquireAsync());
        assertThat(put).isCompletedExceptionally();
        assertThat(second.token()).isGreaterThan(first.token());
    }

    @Test
    void theWriteOfAnotherClientPassesIdleLeasesButNotAUse() {
        for (int i = 0; i < 20; i++) {
            idle(ns.lease("/idle/" + i));
        }
        granted(ns.lease("/busy").cached());
        TransactionRequest all = others.transact();
        for (int i = 0; i < 20; i++) {
            all.then(Op.put("/idle/" + i, X));
        }
        assertThat(all.commitAsync()).isCompleted();
        assertRefused(others.putAsync("/busy", X, Put.with()), ErrorCode.LOCKED);
    }

    @Test
    void aWriteThatMeetsASilentHolderFailsAfterTheRequestTimeOutAndSaysWhy() {
        idle(ns.lease("/a"));
        cluster.holdPushesBack();
        CompletableFuture<?> put = others.putAsync("/a", X, Put.with());
        cluster.clock.passMillis(4_900);
        assertThat(put).isNotDone();
        cluster.clock.passMillis(400);
        assertRefused(put, ErrorCode.LOCKED);
        assertThat(failureOf(put)).hasMessageContaining("cached and has been recalled");
    }

    @Test
    void aNamespaceWithIdleLeasesCanBeDropped() throws Exception {
        idle(others.lease("/a"));
        client.dropNamespace("shop");
        assertThat(client.namespaces()).isEmpty();
    }
}
