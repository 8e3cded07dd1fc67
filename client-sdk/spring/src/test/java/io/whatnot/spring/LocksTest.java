package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.PathException;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Locks of Spring Integration and ShedLock, of two processes. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class LocksTest {
    private LocalCluster cluster;
    private Namespace a;
    private Namespace b;

    @BeforeEach
    void connect(LocalCluster cluster) {
        this.cluster = cluster;
        a = cluster.client("a").namespace("shop");
        b = cluster.client("b").namespace("shop");
    }

    // ---- Spring Integration

    @Test
    void aKeyIsTheSameLockInAllProcesses() throws Exception {
        Lock here = new LeaseLockRegistry(a).obtain("order 4/2");
        Lock there = new LeaseLockRegistry(b).obtain("order 4/2");
        assertThat(here.tryLock()).isTrue();
        assertThat(here.tryLock()).isTrue(); // re-entrant
        assertThat(there.tryLock()).isFalse();
        assertThat(new LeaseLockRegistry(b).obtain("order 4").tryLock()).isTrue();
        here.unlock();
        assertThat(there.tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
        here.unlock();
        assertThat(there.tryLock()).isTrue();
    }

    @Test
    void aKeyThatIsEmptyOrTooLongIsRefused() {
        LeaseLockRegistry locks = new LeaseLockRegistry(a);
        assertThatThrownBy(() -> locks.obtain("")).isInstanceOf(PathException.class);
        assertThatThrownBy(() -> locks.obtain("x".repeat(256))).isInstanceOf(PathException.class);
    }

    @Test
    void everyOtherTextIsAKeyWithALockOfItsOwn() {
        LeaseLockRegistry locks = new LeaseLockRegistry(a);
        LeaseLockRegistry others = new LeaseLockRegistry(b);
        List<String> keys = List.of(
                ".",
                "..",
                "...",
                "%2E",
                "*",
                "~",
                "/",
                "?",
                "\ud800",
                "\ud801",
                "%uD800",
                "\ud83d\ude00",
                "\ud83d",
                "+",
                " ");
        for (String key : keys) {
            assertThat(others.obtain(key).tryLock()).as(key).isTrue(); // nobody has it yet
            assertThat(locks.obtain(key).tryLock()).as(key).isFalse();
        }
    }

    // ---- ShedLock

    private static LockConfiguration job(Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), "send/invoices", atMost, atLeast);
    }

    private static Optional<SimpleLock> lock(Namespace from, LockConfiguration job) {
        return new LeaseLockProvider(from).lock(job);
    }

    @Test
    void aJobRunsInOneProcessAtATime() {
        LockConfiguration job = job(Duration.ofMinutes(5), Duration.ZERO);
        SimpleLock held = lock(a, job).orElseThrow();
        assertThat(lock(b, job)).isEmpty();
        assertThat(lock(a, job)).isEmpty();
        held.unlock();
        assertThat(lock(b, job)).isPresent();
    }

    @Test
    void theLockEndsAfterLockAtMostFor() {
        LockConfiguration job = job(Duration.ofMinutes(5), Duration.ZERO);
        SimpleLock held = lock(a, job).orElseThrow();
        cluster.pass(Duration.ofMinutes(4));
        assertThat(lock(b, job)).isEmpty();
        cluster.pass(Duration.ofMinutes(2));
        assertThat(lock(b, job)).isPresent();
        held.unlock(); // too late, and no harm
        assertThat(lock(a, job)).isEmpty();
    }

    @Test
    void aShortJobKeepsOthersOutForLockAtLeastFor() {
        LockConfiguration job = job(Duration.ofMinutes(5), Duration.ofMinutes(1));
        lock(a, job).orElseThrow().unlock();
        assertThat(lock(b, job)).isEmpty();
        cluster.pass(Duration.ofSeconds(50));
        assertThat(lock(a, job)).isEmpty();
        cluster.pass(Duration.ofSeconds(11));
        assertThat(lock(b, job)).isPresent();
    }

    @Test
    void theLockOfAProcessThatDiedIsFreeBeforeLockAtMostFor() {
        LockConfiguration job = job(Duration.ofHours(5), Duration.ZERO);
        var dying = cluster.client("dying");
        assertThat(lock(dying.namespace("shop"), job)).isPresent();
        cluster.pause(dying);
        cluster.pass(Duration.ofSeconds(15));
        assertThat(lock(b, job)).isPresent();
    }

    @Test
    void aJobThatEndsWhileNoNodeAnswersIsToldThatOthersMayRunItSoon() {
        LockConfiguration job = job(Duration.ofMinutes(5), Duration.ofMinutes(1));
        var lost = cluster.client("lost", options -> options.requestTimeout(Duration.ofSeconds(1)));
        SimpleLock held = lock(lost.namespace("shop"), job).orElseThrow();
        cluster.partition(lost);

        assertThatThrownBy(held::unlock)
                .isInstanceOf(LockException.class)
                .hasMessageStartingWith(
                        "the lock of \"send/invoices\" could not be kept for the rest of lockAtLeastFor")
                .hasCauseInstanceOf(WhatnotException.class);
    }

    @Test
    void aLockForMoreThanADayIsRefused() {
        assertThatThrownBy(() -> lock(a, job(Duration.ofDays(2), Duration.ZERO)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lockAtMostFor of \"send/invoices\" is PT48H, but must be a day at most");
    }
}
