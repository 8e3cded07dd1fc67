package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.AdminCommand;
import io.whatnot.core.model.Caching;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Target;
import io.whatnot.core.model.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** To its owner a use is a lease: it is re-entrant, and can be part of a deadlock. */
@Timeout(60)
final class CachedLeaseOwnersTest extends CachingClients {
    private static LeaseRequest cached(Namespace in, String path, String owner) {
        return in.lease(path).cached().owner(owner);
    }

    @Test
    void anOwnerMayEnterItsLeaseAgainAndOthersWaitForBothUses() {
        LeaseContext outer = granted(cached(ns, "/a", "ann"));
        CompletableFuture<LeaseContext> next = cached(ns, "/a", "bob").acquireAsync();
        LeaseContext inner = granted(cached(ns, "/a", "ann"));
        outer.close();
        assertThat(next).isNotDone();
        inner.close();
        assertThat(next).isCompleted();
    }

    @Test
    void anOwnerMayLockBelowItsCachedPrefixAndTheOtherWayRound() {
        LeaseContext prefix = granted(cached(ns, "/a", "ann").prefix());
        assertThat(granted(ns.lease("/a/b").owner("ann")).token()).isEqualTo(prefix.token());
        granted(ns.lease("/b").prefix().owner("ann"));
        assertThat(caching(granted(cached(ns, "/b/c", "ann")))).isEqualTo(Caching.NONE);
    }

    @Test
    void theLastUserOfAnIdleLeaseHasNoRightToIt() {
        idle(ns.lease("/a").owner("ann"));
        granted(cached(ns, "/a", "bob"));
        assertThat(ns.lease("/a").owner("ann").acquireAsync()).isNotDone();
    }

    @Test
    void anotherLeaseThatIsFreeLeavesTheUseCached() {
        LeaseContext use = granted(cached(ns, "/a", "ann"));
        granted(ns.lease("/b").owner("ann"));
        assertThat(caching(use)).isEqualTo(Caching.CACHED);
    }

    @Test
    void aDeadlockBetweenClientsIsBroken() {
        granted(cached(ns, "/a", "ann"));
        LeaseContext bobs = granted(cached(others, "/b", "bob"));
        CompletableFuture<LeaseContext> ann = cached(ns, "/b", "ann").acquireAsync();
        assertThat(failureOf(cached(others, "/a", "bob").acquireAsync())).isInstanceOf(DeadlockException.class);
        bobs.close();
        assertThat(ann).isCompleted();
    }

    @Test
    void aDeadlockWithinOneClientIsBroken() {
        granted(cached(ns, "/a", "ann"));
        granted(cached(ns, "/b", "bob"));
        CompletableFuture<LeaseContext> ann = cached(ns, "/b", "ann").acquireAsync();
        assertThat(failureOf(cached(ns, "/a", "bob").acquireAsync())).isInstanceOf(DeadlockException.class);
        assertThat(ann).isNotDone();
    }

    @Test
    void aUseThatBeginsWhileItsOwnerWaitsIsPartOfTheDeadlock() {
        idle(ns.lease("/a"));
        granted(cached(ns, "/b", "bob"));
        cached(ns, "/b", "ann").acquireAsync();
        granted(cached(ns, "/a", "ann"));
        assertThat(failureOf(cached(ns, "/a", "bob").acquireAsync())).isInstanceOf(DeadlockException.class);
    }

    @Test
    void anIdleLeaseIsInNoDeadlock() {
        idle(ns.lease("/a").owner("ann"));
        granted(others.lease("/b").owner("bob"));
        CompletableFuture<LeaseContext> ann = ns.lease("/b").owner("ann").acquireAsync();
        granted(others.lease("/a").owner("bob"));
        assertThat(ann).isNotDone();
    }

    @Test
    void aReaderThatUpgradesWaitsOnlyForTheOtherReadersOfItsLease() {
        LeaseContext anns = granted(cached(ns, "/a", "ann").shared());
        LeaseContext bobs = granted(cached(ns, "/a", "bob").shared());
        CompletableFuture<LeaseContext> upgrade = cached(ns, "/a", "ann").acquireAsync();
        assertThat(upgrade).isNotDone();
        assertThat(anns.token()).isEqualTo(bobs.token());
        assertThat(failureOf(cached(ns, "/a", "bob").acquireAsync())).isInstanceOf(DeadlockException.class);
        bobs.close();
        assertThat(upgrade).isCompleted();
        assertThat(anns.isHeld()).isTrue();
        anns.close();
        upgrade.join().close();
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void anOwnerDoesNotWaitIfTheSessionHasNoRoomToShowItsUse() {
        AdminCommand limit = new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("ownedMax", 5)));
        Simulated.send(client, "", limit, Result.class).join();
        LeaseRequest three = ns.leaseAll(Target.element("/a"), Target.element("/b"), Target.element("/c"))
                .shared()
                .cached();
        granted(three.owner("ann"));
        granted(three.owner("bob"));
        granted(others.lease("/d"));
        assertThat(failureOf(cached(ns, "/d", "ann").acquireAsync()))
                .isInstanceOfSatisfying(
                        WhatnotException.class, why -> assertThat(why.code()).isEqualTo(ErrorCode.RESOURCE_EXHAUSTED));
        assertThat(cluster.state().locks().waiting()).isEmpty();
    }

    @Test
    void anotherReaderStopsAWriteAtOnceAlsoInAFullSession() {
        AdminCommand limit = new AdminCommand.ChangeSettings(List.of(new AdminCommand.Setting("ownedMax", 5)));
        Simulated.send(client, "", limit, Result.class).join();
        LeaseRequest three = ns.leaseAll(Target.element("/a"), Target.element("/b"), Target.element("/c"))
                .shared()
                .cached();
        granted(three.owner("ann"));
        granted(three.owner("bob"));
        assertThat(failureOf(ns.putAsync("/a", Value.of("x"), Put.with().owner("ann"))))
                .isInstanceOfSatisfying(WhatnotException.class, why -> {
                    assertThat(why.code()).isEqualTo(ErrorCode.LOCKED);
                    assertThat(why.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                });
    }

    @Test
    void aRateLimitHidesNoDeadlockThroughASharedUse() {
        granted(cached(ns, "/a", "ann").shared());
        granted(cached(ns, "/a", "bob").shared());
        granted(others.lease("/b").owner("carl"));
        others.lease("/a").owner("carl").acquireAsync();
        limitOnce(request -> request.copyOf() != 0);
        CompletableFuture<LeaseContext> ann = cached(ns, "/b", "ann").acquireAsync();
        cluster.clock.passMillis(1_500);
        assertThat(failureOf(ann)).isInstanceOf(DeadlockException.class);
    }

    @Test
    void anOwnerWithAUseWaitsForARateLimitLikeAnyOther() {
        granted(cached(ns, "/a", "ann"));
        limitOnce(request -> true);
        CompletableFuture<LeaseContext> ann = cached(ns, "/b", "ann").acquireAsync();
        assertThat(ann).isNotDone();
        cluster.clock.passMillis(1_500);
        assertThat(ann).isCompleted();
    }

    private void limitOnce(Predicate<LeaseCommand.Acquire> which) {
        node.next(
                call -> FakeCall.aCommand().test(call)
                        && call.request().command() instanceof LeaseCommand.Acquire request
                        && which.test(request),
                call -> call.refuse(ErrorCode.RATE_LIMITED, 500));
    }

    @Test
    void aReaderKeepsItsIdWhenItWaitsWhileOthersShareItsLease() {
        LeaseContext anns = granted(cached(ns, "/a", "ann").shared());
        LeaseContext bobs = granted(cached(ns, "/a", "bob").shared());
        LeaseId id = anns.id();
        granted(others.lease("/b"));
        cached(ns, "/b", "ann").acquireAsync();
        bobs.close();
        assertThat(anns.id()).isEqualTo(id);
        assertThat(ns.putAsync("/a", Value.of("x"), Put.with().lease(id))).isCompleted();
        anns.close();
        granted(others.lease("/a"));
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // the read lock stays held
    void aWriterMayBecomeAReader() {
        ReadWriteLock lock = ns.cachedReadWriteLock("/a");
        lock.writeLock().lock();
        lock.readLock().lock();
        lock.writeLock().unlock();
        granted(others.lease("/a").shared());
        assertThat(failureOf(tried(others.lease("/a")))).isInstanceOf(LockTimeoutException.class);
    }
}
