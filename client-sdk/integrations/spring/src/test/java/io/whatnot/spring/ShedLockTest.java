package io.whatnot.spring;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.client.Op;
import io.whatnot.client.Outcome;
import io.whatnot.client.Prune;
import io.whatnot.client.Put;
import io.whatnot.client.TransactionRequest;
import io.whatnot.client.WatchSubscription;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Scope;
import io.whatnot.core.model.Value;
import io.whatnot.spring.LeaseLockProvider.Expiry;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The locks of ShedLock, in two processes. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class ShedLockTest {
    private static final String PATH = "/shedlock/send%2Finvoices";
    private static final Executor OWN_THREAD = task -> new Thread(task).start();

    private LocalCluster cluster;
    private NamespaceManager first;
    private Namespace a;
    private Namespace b;

    @BeforeEach
    void connect(LocalCluster cluster) {
        this.cluster = cluster;
        first = cluster.client("a");
        a = first.namespace("shop");
        b = cluster.client("b").namespace("shop");
    }

    private static LockConfiguration job(Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), "send/invoices", atMost, atLeast);
    }

    private SimpleLock lock(Duration atMost, Duration atLeast) {
        return new LeaseLockProvider(a).lock(job(atMost, atLeast)).orElseThrow();
    }

    private SimpleLock lock(Expiry expiry, Duration atMost, Duration atLeast) {
        return new LeaseLockProvider(a, expiry).lock(job(atMost, atLeast)).orElseThrow();
    }

    private Optional<SimpleLock> lockInOtherProcess() {
        return new LeaseLockProvider(b).lock(job(ofHours(1), ZERO));
    }

    private boolean isFree() {
        Optional<SimpleLock> lock = lockInOtherProcess();
        lock.ifPresent(SimpleLock::unlock);
        return lock.isPresent();
    }

    private void assertLockedFor(Duration time) {
        cluster.pass(time.multipliedBy(2).dividedBy(3));
        assertThat(isFree()).as("free too early").isFalse();
        cluster.pass(time.dividedBy(3).plusSeconds(1));
        assertThat(isFree()).as("free in the end").isTrue();
    }

    /** Also skips the client's pause before its next connection. */
    private void heal() {
        cluster.heal(first);
        cluster.pass(ofSeconds(3));
    }

    private static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(2);
        }
    }

    private boolean noLeaseIsHeld() throws InterruptedException {
        return b.locks("/", Scope.PREFIX).held().isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aJobRunsInOneProcessAtATimeAndLeavesNothing(Expiry expiry) throws Exception {
        SimpleLock held = lock(expiry, ofMinutes(5), ZERO);
        assertThat(isFree()).isFalse();
        assertThat(new LeaseLockProvider(a, expiry).lock(job(ofMinutes(5), ZERO)))
                .isEmpty();
        assertThat(new LeaseLockProvider(b).lock(new LockConfiguration(Instant.now(), "~at-least", ofHours(1), ZERO)))
                .hasValueSatisfying(SimpleLock::unlock);
        held.unlock();
        assertThat(b.children("/shedlock")).isEmpty();
        assertThat(noLeaseIsHeld()).isTrue();
        assertThat(isFree()).isTrue();
        assertThatThrownBy(held::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> held.extend(ofMinutes(1), ZERO)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void ofProcessesThatStartTogetherExactlyOneRuns() {
        List<CompletableFuture<Optional<SimpleLock>>> attempts = IntStream.range(0, 6)
                .mapToObj(i -> CompletableFuture.supplyAsync(this::lockInOtherProcess, OWN_THREAD))
                .toList();
        assertThat(attempts.stream().flatMap(attempt -> attempt.join().stream()))
                .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void theLockEndsAfterLockAtMostForAndALateUnlockLeavesTheSuccessorAlone(Expiry expiry) throws Exception {
        SimpleLock held = lock(expiry, ofMinutes(3), ZERO);
        assertLockedFor(ofMinutes(3));
        until(this::noLeaseIsHeld);
        assertThat(lockInOtherProcess()).isPresent();
        held.unlock();
        assertThat(isFree()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aShortJobKeepsOthersOutForLockAtLeastForAlsoAfterItsProcessEnds(Expiry expiry) {
        lock(expiry, ofMinutes(10), ofMinutes(3)).unlock();
        first.close();
        assertLockedFor(ofMinutes(3));
    }

    @Test
    void aJobThatLosesItsSessionKeepsItsLockAndCanUnlock() {
        SimpleLock held = lock(ofMinutes(10), ZERO);
        cluster.partition(first);
        cluster.pass(ofSeconds(30));
        assertThat(isFree()).isFalse();
        heal();
        held.unlock();
        assertThat(Thread.interrupted()).isFalse();
        assertThat(isFree()).isTrue();
    }

    @Test
    void theLockOfADeadProcessLastsUntilLockAtMostFor() {
        lock(ofMinutes(3), ZERO);
        cluster.pause(first);
        assertLockedFor(ofMinutes(3));
    }

    @Test
    void aJobWhoseClientIsClosedKeepsItsLockUntilLockAtMostFor() {
        SimpleLock held = lock(ofMinutes(3), ZERO);
        first.close();
        held.unlock();
        assertLockedFor(ofMinutes(3));
    }

    @Test
    void anyLockAtMostForWorks() {
        for (Duration shortTime : List.of(ZERO, Duration.ofNanos(1), ofMillis(1))) {
            lock(shortTime, shortTime);
            cluster.pass(ofMillis(101));
        }
        for (Duration longTime : List.of(ofDays(30), ofDays(36_500), ofDays(365_000))) {
            SimpleLock held = lock(longTime, ZERO).extend(longTime, ZERO).orElseThrow();
            assertThat(isFree()).isFalse();
            held.unlock();
        }
        lock(ofDays(36_500), ofDays(36_500)).unlock();
        assertThat(isFree()).isFalse();
    }

    @Test
    void anInterruptedJobUnlocks() {
        SimpleLock held = lock(ofMinutes(5), ZERO);
        Thread.currentThread().interrupt();
        held.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(isFree()).isTrue();
    }

    @Test
    void theLockOfARunningJobIsNotPruned() throws Exception {
        b.prunePolicy("/", Prune.idleAfter(ofSeconds(20)));
        lock(ofHours(1), ZERO);
        cluster.pass(ofMinutes(1));
        assertThat(isFree()).isFalse();
    }

    // ---- extending

    @ParameterizedTest
    @EnumSource
    void anExtensionReplacesBothTimesAndTheLockObject(Expiry expiry) {
        SimpleLock original = lock(expiry, ofMinutes(1), ZERO);
        SimpleLock extended = original.extend(ofMinutes(10), ofMinutes(3)).orElseThrow();
        assertThatThrownBy(original::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> original.extend(ofMinutes(1), ZERO)).isInstanceOf(IllegalStateException.class);
        extended.unlock();
        assertLockedFor(ofMinutes(3));

        lock(expiry, ofMinutes(10), ofMinutes(5))
                .extend(ofMinutes(1), ZERO)
                .orElseThrow()
                .unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void aJobExtendsItsLockWithTheLockExtender() {
        Runnable work = () -> {
            LockExtender.extendActiveLock(ofMinutes(5), ZERO);
            cluster.pass(ofMinutes(2));
            assertThat(isFree()).isFalse();
        };
        new DefaultLockingTaskExecutor(new LeaseLockProvider(a)).executeWithLock(work, job(ofMinutes(1), ZERO));
        assertThat(isFree()).isTrue();
    }

    @Test
    void theKeepAliveProviderExtendsFromItsOwnThread() throws Exception {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return super.schedule(task, 5, TimeUnit.MILLISECONDS);
            }
        };
        try {
            SimpleLock held = new KeepAliveLockProvider(new LeaseLockProvider(a), timer)
                    .lock(job(ofMinutes(1), ZERO))
                    .orElseThrow();
            for (int i = 0; i < 3; i++) {
                cluster.pass(ofSeconds(25));
                long version = b.get(PATH).orElseThrow().version();
                until(() -> b.get(PATH).orElseThrow().version() > version);
            }
            held.unlock();
            assertThat(isFree()).isTrue();
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void aLockThatHasEndedIsNotExtended() throws Exception {
        assertThat(lock(ZERO, ZERO).extend(ofMinutes(1), ZERO)).isEmpty();
        SimpleLock held = lock(ofMinutes(1), ZERO);
        cluster.pass(ofSeconds(61));
        SimpleLock successor = lockInOtherProcess().orElseThrow();
        assertThat(held.extend(ofMinutes(1), ZERO)).isEmpty();
        assertThat(isFree()).isFalse();
        successor.unlock();
        until(this::noLeaseIsHeld);
    }

    @Test
    void anExtensionWritesALockThatVanishedWithTheSession() throws Exception {
        SimpleLock held = lock(ofMinutes(1), ZERO);
        cluster.expire(first);
        b.deleteTree(PATH); // as in a cluster that was created anew
        assertThat(held.extend(ofMinutes(5), ZERO)).isPresent();
        assertThat(isFree()).isFalse();
    }

    @Test
    void aDroppedNamespaceEndsTheLockAndLeavesTheClientHealthy() throws Exception {
        SimpleLock held = lock(ofMinutes(1), ZERO);
        try (WatchSubscription later = a.watch("/").start((at, events) -> {})) {
            later.started().get(); // so the job's watch has started too
        }
        first.admin().dropNamespace("shop");
        try (WatchSubscription later = a.watch("/").start((at, events) -> {})) {
            later.started().get(); // so the job's watch has ended
        }
        until(() -> first.health().isHealthy());
        held.unlock();
        assertThat(isFree()).isTrue();
    }

    // ---- with the session

    @Test
    void withTheSessionTheLockOfADeadProcessIsFreeEarlyButNotBeforeLockAtLeastFor() {
        CompletableFuture.runAsync(() -> lock(Expiry.WITH_SESSION, ofHours(5), ofMinutes(3)), OWN_THREAD)
                .join();
        cluster.pause(first);
        assertLockedFor(ofMinutes(3));
    }

    @Test
    void withTheSessionAJobIsInterruptedWhenItsSessionEnds() {
        SimpleLock held = lock(Expiry.WITH_SESSION, ofHours(5), ZERO);
        assertInterruptedBy(() -> {
            cluster.partition(first);
            cluster.pass(ofSeconds(15));
        });
        assertThat(lockInOtherProcess()).isPresent();
        heal();
        Thread.currentThread().interrupt(); // as a job does that has caught the exception
        assertThatThrownBy(held::unlock)
                .isInstanceOf(LockException.class)
                .hasMessageStartingWith("the lock of \"send/invoices\" was lost while the job ran");
        assertThat(Thread.interrupted()).isFalse();
        assertThat(isFree()).isFalse();
    }

    @Test
    void withTheSessionAJobIsInterruptedWhenItsClientIsClosed() {
        lock(Expiry.WITH_SESSION, ofHours(5), ZERO);
        assertInterruptedBy(first::close);
        assertThat(isFree()).isTrue();
    }

    private static void assertInterruptedBy(Runnable fault) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(fault, OWN_THREAD);
        assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
        done.join();
    }

    // ---- unknown outcomes

    @Test
    void aLockWhoseAnswerIsLostIsFreedAgain() throws Exception {
        Namespace unlucky = withoutAnswers(
                request -> assertThat(request.commitAsync().join().succeeded()).isTrue());
        assertThatThrownBy(() -> new LeaseLockProvider(unlucky).lock(job(ofHours(5), ZERO)))
                .isInstanceOf(WhatnotException.class);
        until(this::isFree);
    }

    @Test
    void aLockThatArrivesAfterItsCallerGaveUpHasNoEffect() throws Exception {
        CompletableFuture<TransactionRequest> late = new CompletableFuture<>();
        assertThatThrownBy(() -> new LeaseLockProvider(withoutAnswers(late::complete)).lock(job(ofHours(5), ZERO)))
                .isInstanceOf(WhatnotException.class);
        until(this::noLeaseIsHeld);
        assertThat(late.join().commit().succeeded()).isFalse();
    }

    /** The first process's namespace, in which a blocking commit goes to the network, and then times out. */
    private Namespace withoutAnswers(Consumer<TransactionRequest> network) {
        return wrapped(
                a,
                real -> proxy(TransactionRequest.class, (request, step, values) -> {
                    if (step.getName().equals("commit")) {
                        network.accept(real);
                        throw new WhatnotException(ErrorCode.TIMEOUT, Outcome.UNKNOWN, "no answer");
                    }
                    Object result = step.invoke(real, values);
                    return result instanceof TransactionRequest ? request : result;
                }));
    }

    /** A namespace whose transactions, and those of its views, go through the wrapper. */
    private static Namespace wrapped(Namespace real, UnaryOperator<TransactionRequest> wrapper) {
        return proxy(Namespace.class, (namespace, call, arguments) -> {
            Object made = call.invoke(real, arguments);
            if (made instanceof Namespace view) {
                return wrapped(view, wrapper);
            }
            return made instanceof TransactionRequest request ? wrapper.apply(request) : made;
        });
    }

    /** The provider of release 0aa40749 needed no such right. */
    @ParameterizedTest
    @EnumSource
    void anApplicationThatMayNotDeleteStillUnlocks(Expiry expiry) {
        Namespace limited = wrapped(a, ShedLockTest::refusingDeletes);
        new LeaseLockProvider(limited, expiry)
                .lock(job(ofHours(5), ZERO))
                .orElseThrow()
                .unlock();
        cluster.pass(ofSeconds(1));
        assertThat(isFree()).isTrue();
    }

    private static TransactionRequest refusingDeletes(TransactionRequest real) {
        return proxy(TransactionRequest.class, (request, step, values) -> {
            if (step.getName().equals("then") && ((Op[]) values[0])[0].kind() == Op.Kind.DELETE) {
                throw new WhatnotException(ErrorCode.PERMISSION_DENIED, Outcome.NOT_APPLIED, "no right to delete");
            }
            Object result = step.invoke(real, values);
            return result instanceof TransactionRequest ? request : result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void anUnlockWithoutAnAnswerGoesOnInTheBackground() throws Exception {
        SimpleLock held = lock(ofHours(5), ZERO);
        cluster.partition(first);
        passUntilDone(CompletableFuture.runAsync(held::unlock, OWN_THREAD));
        assertThat(isFree()).isFalse();
        heal();
        until(this::isFree);
    }

    @Test
    void anExtensionOutlastsAnOutage() throws Exception {
        SimpleLock held = lock(ofMinutes(5), ZERO);
        cluster.partition(first);
        var extended = CompletableFuture.supplyAsync(() -> held.extend(ofHours(5), ZERO), OWN_THREAD);
        Thread.sleep(20); // lets the first attempt begin in the session that ends
        cluster.pass(ofSeconds(45));
        heal();
        assertThat(extended.get()).isPresent();
        cluster.pass(ofMinutes(5));
        assertThat(isFree()).isFalse();
    }

    private void passUntilDone(CompletableFuture<?> call) throws Exception {
        until(() -> {
            cluster.pass(ofSeconds(2));
            return call.isDone();
        });
        call.get();
    }

    // ---- a cluster that loses its memory

    /** Returns when the recovery is over, which a long {@code lockAtMostFor} must not delay. */
    private void loseMemory() {
        cluster.loseMemory();
        cluster.pass(ofSeconds(20));
    }

    @ParameterizedTest
    @EnumSource
    void aRunningJobKeepsItsLockThroughALossOfMemory(Expiry expiry) throws Exception {
        SimpleLock held = lock(expiry, ofHours(6), ZERO);
        loseMemory();
        assertThat(isFree()).isFalse();
        until(() -> b.exists(PATH));
        held.extend(ofHours(6), ZERO).orElseThrow().unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void theLeaseOfARunningJobProtectsItUntilItsMarkIsBack() throws Exception {
        SimpleLock held = lock(ofHours(6), ofMinutes(3));
        loseMemory();
        until(() -> b.exists(PATH));
        b.delete(PATH);
        assertThat(isFree()).isFalse();
        assertThat(b.exists(PATH)).isFalse();
        loseMemory();
        held.unlock();
        assertLockedFor(ofMinutes(3));
    }

    @Test
    void lockAtMostForStillEndsTheLockAfterALossOfMemory() throws Exception {
        lock(ofMinutes(3), ZERO);
        loseMemory();
        until(() -> b.exists(PATH));
        cluster.pass(ofMinutes(3));
        until(this::isFree);
    }

    @Test
    void aJobThatLostItsSessionTooWritesItsMarkAgain() throws Exception {
        lock(ofHours(6), ZERO);
        cluster.partition(first);
        loseMemory();
        assertThat(b.exists(PATH)).isFalse();
        heal();
        until(() -> {
            cluster.pass(ofMillis(100));
            return b.exists(PATH);
        });
        assertThat(isFree()).isFalse();
    }

    // ---- beside the provider of release 0aa40749

    /** The first step of that provider. It runs the job under this lease if no element is at the path. */
    private Optional<LeaseContext> leaseOfTheRelease() throws InterruptedException {
        return b.lease(PATH).ttl(ofMinutes(5)).owner("shedlock of the release").tryAcquire();
    }

    @ParameterizedTest
    @EnumSource
    void aJobOfTheReleaseKeepsThisProviderOut(Expiry expiry) throws Exception {
        LeaseLockProvider provider = new LeaseLockProvider(a, expiry);
        try (LeaseContext running = leaseOfTheRelease().orElseThrow()) {
            assertThat(provider.lock(job(ofHours(1), ZERO))).isEmpty();
            b.put(PATH, Value.of("ran"), Put.with().lease(running).ttl(ofMinutes(3)));
        }
        assertThat(provider.lock(job(ofHours(1), ZERO))).isEmpty();
        assertLockedFor(ofMinutes(3));
    }

    @ParameterizedTest
    @EnumSource
    void theReleaseSeesTheMarkAndItsLookOnlyDelaysTheUnlock(Expiry expiry) throws Exception {
        SimpleLock held = lock(expiry, ofHours(1), ZERO);
        LeaseContext looking = leaseOfTheRelease().orElseThrow();
        assertThat(b.exists(PATH)).isTrue();
        held.unlock();
        looking.close();
        until(() -> !b.exists(PATH));
    }
}
