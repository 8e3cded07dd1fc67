package io.whatnot.node.port.etcd;

import static io.whatnot.node.port.etcd.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.node.port.etcd.v3.HealthCheckRequest;
import io.whatnot.node.port.etcd.v3.LeaderRequest;
import io.whatnot.node.port.etcd.v3.LeaseKeepAliveRequest;
import org.junit.jupiter.api.Test;

/** A cancelled stream counts against its connection's limits for just as long as the engine holds work of it. */
final class CancelledStreamsTest {
    private final TestNode node = new TestNode();

    private void assertCountsUntilTheNodeHasRun(TestCall stream) {
        stream.beginCancel();
        assertThat(stream.isReleased).isFalse();
        node.commits = true;
        node.settle();
        assertThat(stream.isReleased).isTrue();
    }

    private TestCall observe() {
        return node.call("Election/Observe", LeaderRequest.newBuilder().setName(bytes("job")));
    }

    @Test
    void aWatchCountsUntilTheHubHasForgottenIt() {
        assertCountsUntilTheNodeHasRun(node.open("Watch/Watch"));
    }

    @Test
    void keepAlivesCountUntilTheyAreAnswered() {
        node.commits = false;
        assertCountsUntilTheNodeHasRun(node.call(
                "Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(1)));
    }

    @Test
    void anObserverCountsWhileItReadsOrWatches() {
        assertCountsUntilTheNodeHasRun(observe());
        node.commits = false;
        assertCountsUntilTheNodeHasRun(observe());
    }

    @Test
    void aStreamWithoutWorkEndsAtOnce() {
        TestCall keepAlives = node.open("Lease/LeaseKeepAlive");
        TestCall health = node.call("Health/Watch", HealthCheckRequest.newBuilder());
        keepAlives.beginCancel();
        health.beginCancel();

        assertThat(keepAlives.isReleased).isTrue();
        assertThat(health.isReleased).isTrue();
    }
}
