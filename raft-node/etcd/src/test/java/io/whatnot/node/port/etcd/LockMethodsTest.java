package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.bytes;
import static io.whatnot.node.port.etcd.TestNode.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.DeleteRangeRequest;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import io.whatnot.node.port.etcd.v3.LockRequest;
import io.whatnot.node.port.etcd.v3.LockResponse;
import io.whatnot.node.port.etcd.v3.UnlockRequest;
import io.whatnot.node.port.etcd.v3.UnlockResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LockMethodsTest {
    private final TestNode node = new TestNode();

    @BeforeEach
    void grantLeases() {
        for (long lease : List.of(0xaL, 0xbL, 0xcL)) {
            node.grant(lease, 600);
        }
    }

    private TestCall lock(long lease) {
        return node.call(
                "Lock/Lock", LockRequest.newBuilder().setName(bytes("job")).setLease(lease));
    }

    private static String held(TestCall lock) {
        return lock.answer(LockResponse.parser()).getKey().toStringUtf8();
    }

    private void unlock(String key) {
        node.call("Lock/Unlock", UnlockRequest.newBuilder().setKey(bytes(key))).answer(UnlockResponse.parser());
    }

    @Test
    void callsTakeTurnsInTheOrderOfArrivalBehindAKeyOfGosRecipe() {
        node.call("KV/Put", putOf("job/c", "").setLease(0xc));
        TestCall first = lock(0xb);
        TestCall second = lock(0xa);
        assertThat(first.isOpen()).isTrue();

        node.revoke(0xc);
        assertThat(held(first)).isEqualTo("job/b");
        assertThat(second.isOpen()).isTrue();

        unlock("job/b");
        assertThat(held(second)).isEqualTo("job/a");
    }

    @Test
    void leasesAreNamedAndGrantedAsByEtcd() {
        node.grant(-26, 60);
        assertThat(lock(99).failure()).isEqualTo("UNKNOWN etcdserver: requested lease not found");
        assertThat(held(lock(-26))).isEqualTo("job/-1a");
        unlock("job/-1a");

        assertThat(held(lock(0))).matches("job/[0-9a-f]+");
        node.pass(61_000);
        assertThat(node.keys()).isEmpty();
    }

    @Test
    void aCancelledWaiterLeavesAndDoesNotLetTheNextOneJumpTheHolder() {
        held(lock(0xa));
        TestCall cancelled = lock(0xb);
        TestCall last = lock(0xc);

        cancelled.cancel();

        assertThat(node.keys()).containsExactly("job/a", "job/c");
        assertThat(last.isOpen()).isTrue();
    }

    @Test
    void aCallThatIsCancelledWhileItsPutIsUnderWayLeavesNoKey() {
        node.commits = false;
        lock(0xa).cancel();
        node.commits = true;
        node.settle();

        assertThat(node.keys()).isEmpty();
    }

    @Test
    void aCancelledCallWhosePutWasCommittedWithoutAnAnswerLeavesNoKey() {
        node.commits = false;
        TestCall cancelled = lock(0xa);
        node.loseLeaderWhoseEntriesSurvive();
        cancelled.cancel();
        node.lead();
        node.pass(1_000);

        assertThat(node.keys()).isEmpty();
        assertThat(cancelled.isReleased).isTrue();
    }

    @Test
    void aCancelledCallWhosePutWasLostLeavesTheKeyOfItsRepetition() {
        node.commits = false;
        TestCall cancelled = lock(0xa);
        node.loseLeader();
        cancelled.cancel();
        node.leadAtOnce();

        assertThat(held(lock(0xa))).isEqualTo("job/a");
        node.pass(1_000);

        assertThat(cancelled.isReleased).isTrue();
        assertThat(node.keys()).containsExactly("job/a");
    }

    @Test
    void aWaiterWhoseLeaseEndsFailsAtOnce() {
        held(lock(0xa));
        TestCall waiter = lock(0xb);

        node.revoke(0xb);

        assertThat(waiter.failure()).isEqualTo("UNKNOWN mutex: session is expired");
    }

    @Test
    void aWaiterWhoseKeyGoesTogetherWithTheHoldersIsNotGivenTheLock() {
        held(lock(0xa));
        TestCall waiter = lock(0xb);

        node.call(
                "KV/DeleteRange",
                DeleteRangeRequest.newBuilder().setKey(bytes("job/")).setRangeEnd(bytes("job0")));

        assertThat(waiter.error).isEqualTo(EtcdErrors.SESSION_EXPIRED);
    }

    @Test
    void aLateCancelOfAnEarlierCallDoesNotTakeTheLockFromItsRepetition() {
        held(lock(0xa));
        TestCall earlier = lock(0xb);
        TestCall other = lock(0xc);
        TestCall repetition = lock(0xb);

        earlier.cancel();
        unlock("job/a");

        assertThat(held(repetition)).isEqualTo("job/b");
        assertThat(other.isOpen()).isTrue();
    }

    @Test
    void aCancelledSecondCallOfTheHolderDoesNotReleaseTheLock() {
        held(lock(0xa));
        TestCall other = lock(0xb);
        node.commits = false;

        lock(0xa).cancel();
        node.commits = true;
        node.settle();

        assertThat(node.keys()).containsExactly("job/a", "job/b");
        assertThat(other.isOpen()).isTrue();
    }

    @Test
    void waitingPuttingAndLeavingOutlastATimeWithoutALeader() {
        held(lock(0xa));
        TestCall waiting = lock(0xb);
        TestCall leaving = lock(0);
        node.commits = false;
        TestCall putting = lock(0xc);

        node.loseLeader();
        leaving.cancel();
        node.pass(20_000);
        node.lead();

        assertThat(node.keys()).containsExactly("job/a", "job/b", "job/c");
        unlock("job/a");
        assertThat(held(waiting)).isEqualTo("job/b");
        unlock("job/b");
        assertThat(held(putting)).isEqualTo("job/c");
    }

    @Test
    void aNodeThatStaysCutOffSendsItsWaitersAway() {
        held(lock(0xa));
        TestCall waiter = lock(0xb);
        node.commits = false;

        node.loseLeader();
        node.pass(Patience.FAILING_MILLIS_MAX + 10_000);

        assertThat(waiter.failure()).startsWith("UNAVAILABLE");
        node.lead();
        assertThat(node.keys()).containsExactly("job/a");
    }

    @Test
    void waitingCallsAreBoundedAndFreeTheirRoom() {
        LeaderRequest.Builder large = LeaderRequest.newBuilder().setName(bytes("x".repeat(1_999 * 1024)));
        held(lock(0xa));
        lock(99);
        lock(0xb).cancel();
        lock(0xc);
        node.revoke(0xc);
        List<TestCall> observers = Stream.generate(() -> node.call("Election/Observe", large))
                .limit(5)
                .toList();
        assertThat(observers).allMatch(TestCall::isOpen);

        assertThat(lock(0xb).failure()).startsWith("RESOURCE_EXHAUSTED this node is at its limit of 10000 calls");
        observers.get(0).cancel();
        assertThat(lock(0xb).isOpen()).isTrue();
    }
}
