package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.Namespace;
import io.whatnot.client.NamespaceManager;
import io.whatnot.core.model.Scope;
import io.whatnot.testing.LocalCluster;
import io.whatnot.testing.LocalClusterExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.util.CheckedRunnable;

/** Locks of Spring Integration, of two processes. */
@Timeout(60)
@ExtendWith(LocalClusterExtension.class)
final class LocksTest {
    private LocalCluster cluster;
    private final List<LockRegistryLeaderInitiator> initiators = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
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
    void aCachedLockNeedsNoClusterUntilAnotherProcessWantsIt() {
        Lock here = LeaseLockRegistry.cached(a).obtain("order");
        Lock there = new LeaseLockRegistry(b).obtain("order");
        assertThat(here.tryLock()).isTrue();
        here.unlock();
        cluster.partition(first);
        assertThat(here.tryLock()).isTrue();
        here.unlock();
        cluster.heal(first);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(there.tryLock()).isTrue();
        assertThat(here.tryLock()).isFalse();
    }

    @Test
    void everyTextIsAKeyWithALockOfItsOwn() {
        LeaseLockRegistry locks = new LeaseLockRegistry(a);
        LeaseLockRegistry others = new LeaseLockRegistry(b);
        List<String> keys = List.of(
                "",
                "x".repeat(300),
                "x".repeat(301),
                "\u9501".repeat(29),
                "\u044f".repeat(43),
                "https://example.com/" + "a/".repeat(100),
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

    @Test
    void executeLockedNestsTimesOutAndUnlocksAfterAFailure() throws Throwable {
        LeaseLockRegistry here = new LeaseLockRegistry(a);
        LeaseLockRegistry there = new LeaseLockRegistry(b);
        AtomicInteger runs = new AtomicInteger();
        CheckedRunnable<Throwable> count = runs::incrementAndGet;
        CheckedRunnable<Throwable> failing = () -> {
            here.executeLocked("group", count); // as an aggregator and its message store do
            assertThatThrownBy(() -> there.executeLocked("group", Duration.ZERO, count))
                    .isInstanceOf(TimeoutException.class);
            throw new IllegalStateException("the work failed");
        };
        assertThatThrownBy(() -> here.executeLocked("group", failing)).hasMessage("the work failed");
        there.executeLocked("group", Duration.ZERO, count);
        assertThat(runs).hasValue(2);
    }

    // ---- the leader initiator

    private LockRegistryLeaderInitiator initiator(String name, Namespace namespace) {
        var initiator =
                new LockRegistryLeaderInitiator(new LeaseLockRegistry(namespace), new DefaultCandidate(name, "role") {
                    @Override
                    public void onGranted(Context context) {
                        events.add(name + " leads");
                    }

                    @Override
                    public void onRevoked(Context context) {
                        events.add(name + " is revoked");
                    }
                });
        initiator.setHeartBeatMillis(5);
        initiator.setBusyWaitMillis(5);
        initiators.add(initiator);
        initiator.start();
        return initiator;
    }

    @AfterEach
    void stop() {
        initiators.forEach(LockRegistryLeaderInitiator::stop);
    }

    @Test
    void aLeaderStaysThroughAShortOutageAndLeavesNoLockWhenItStops() throws Exception {
        LockRegistryLeaderInitiator leader = initiator("a", a);
        assertThat(events.take()).isEqualTo("a leads");
        cluster.partition(first);
        for (int i = 0; i < 3; i++) {
            Thread.sleep(20); // lets the initiator lock again during the outage
            cluster.pass(Duration.ofSeconds(1));
        }
        cluster.heal(first);
        a.exists("/locks");
        assertThat(events).isEmpty();

        leader.stop();
        assertThat(events.take()).isEqualTo("a is revoked");
        initiator("b", b);
        assertThat(events.take()).isEqualTo("b leads");
    }

    @Test
    void aLeaderWhoseSessionEndsIsRevokedAndLeadsAgainOnlyWithTheLock() throws Exception {
        initiator("a", a);
        assertThat(events.take()).isEqualTo("a leads");
        cluster.expire(first);
        assertThat(events.take()).isEqualTo("a is revoked");
        assertThat(events.take()).isEqualTo("a leads");
        assertThat(b.locks("/locks", Scope.PREFIX).held()).hasSize(1);
    }

    @Test
    void aLeaderThatIsCutOffIsRevokedAndLeadsAgainAfterItsSuccessor() throws Exception {
        initiator("a", a);
        assertThat(events.take()).isEqualTo("a leads");
        cluster.partition(first);
        cluster.pass(Duration.ofSeconds(11));
        assertThat(events.take()).isEqualTo("a is revoked");
        LockRegistryLeaderInitiator successor = initiator("b", b);
        assertThat(events.take()).isEqualTo("b leads");

        cluster.heal(first);
        successor.stop();
        assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("b is revoked", "a leads");
    }
}
