package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.client.internal.base.IdleLimits;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Tracing;
import io.whatnot.core.model.Value;
import io.whatnot.core.wire.StreamFailure;
import io.whatnot.core.wire.StreamFailure.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A client keeps its locks through faults of its connections, and notices when its cluster is another one. */
final class SessionRecoveryTest {
    private static final List<String> VOTERS = List.of("a:1", "b:2", "c:3");
    private static final StreamFailure LATE = new StreamFailure(Kind.UNAUTHENTICATED, "the token has expired");

    private final FakeCluster cluster = new FakeCluster("a:1", "b:2", "c:3").at(FeatureLevel.NEWEST);
    private final FakeNode a = cluster.node("a:1");
    private final FakeNode b = cluster.node("b:2");
    private final FakeNode c = cluster.node("c:3");
    private final List<Object> told = new ArrayList<>();

    SessionRecoveryTest() {
        cluster.nodes().forEach(node -> node.belongsTo(1));
        cluster.membersAre(VOTERS);
    }

    private NamespaceManager client(List<String> endpoints) {
        return cluster.client(new ClientOptions(
                endpoints,
                "ann",
                "",
                10_000,
                30_000,
                0.01,
                true,
                told::add,
                told::add,
                LoggerFactory::getLogger,
                Tracing.NONE,
                IdleLimits.DEFAULT));
    }

    private LeaseContext lock(NamespaceManager client) {
        return cluster.await(client.namespace("shop").lease("/x").acquireAsync());
    }

    private static CompletableFuture<Result.Written> put(NamespaceManager client) {
        return client.namespace("shop").putAsync("/y", Value.of("1"), Put.with());
    }

    private void assertKept(LeaseContext lease) {
        cluster.clock.passMillis(30_000);
        assertThat(lease.isHeld()).isTrue();
        assertThat(cluster.leases()).containsExactly(lease.id());
        assertThat(told).isEmpty();
    }

    // ---- silent connections

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 3_300, 3_400})
    void aLockOutlastsAllConnectionsGoingSilentAtAnyTimeBetweenHeartbeats(int afterMillis) {
        LeaseContext lease = lock(client(VOTERS));
        cluster.clock.passMillis(afterMillis);
        cluster.nodes().forEach(FakeNode::swallowsBytes);
        assertKept(lease);
        assertThat(a.openLines()).as("the client is with the leader again").isEqualTo(1);
        assertThat(b.openLines() + c.openLines()).isZero();
    }

    @Test
    void theOnlyEndpointGetsANewConnection() {
        cluster.membersAre(List.of());
        LeaseContext lease = lock(client(List.of("a:1")));
        a.swallowsBytes();
        assertKept(lease);
        assertThat(a.connects()).isEqualTo(2);
    }

    // ---- members

    @Test
    void membersThatLeftAreForgotten() throws Exception {
        NamespaceManager client = client(List.of("a:1"));
        LeaseContext lease = lock(client);
        for (int i = 0; i < 300; i++) {
            cluster.membersAre(List.of("learner:" + (1 + i), "a:1", "b:2", "c:3"));
        }
        cluster.membersAre(VOTERS);
        assertThat(client.nodes()).extracting(NodeStatus::endpoint).containsExactlyElementsOf(VOTERS);

        cluster.membersAre(List.of("a:1", "d:4"));
        FakeNode d = cluster.add("d:4").belongsTo(1);
        a.isNowhere();
        b.isNowhere();
        c.isNowhere();
        cluster.lead("d:4");
        assertKept(lease);
        assertThat(d.openLines()).isEqualTo(1);
        assertThat(b.connects() + c.connects()).isZero();
    }

    @Test
    void aConfiguredEndpointThatLeftIsTriedLast() {
        LeaseContext lease = lock(client(VOTERS));
        cluster.membersAre(List.of("a:1", "c:3"));
        a.cannotBeReached();
        cluster.lead("c:3");
        cluster.clock.passMillis(1_000);
        assertThat(b.connects()).isZero();

        c.cannotBeReached(); // the list was out of date
        cluster.lead("b:2");
        assertKept(lease);
    }

    // ---- refusals

    @Test
    void oneNodeThatRefusesTheClientFailsNothing() {
        a.refusesClients();
        cluster.lead("b:2");
        NamespaceManager client = client(VOTERS);
        LeaseContext lease = lock(client);
        b.breakLines();
        assertThat(cluster.await(put(client)).version()).isEqualTo(1);
        assertKept(lease);
    }

    @Test
    void oneRefusalAndTwoNodesThatRestartFailNothing() {
        NamespaceManager client = client(VOTERS);
        lock(client);
        a.cannotBeReached();
        b.cannotBeReached();
        c.refusesClients();
        CompletableFuture<?> put = put(client);
        cluster.clock.passMillis(3_000);
        a.comesBack();
        cluster.clock.passMillis(3_000);
        assertThat(put).isCompleted();
    }

    @Test
    void lateCredentialsFailAChangeButNoLockWaitOrRelease() {
        NamespaceManager client = client(VOTERS);
        LeaseContext kept = lock(client);
        Namespace shop = client.namespace("shop");
        LeaseContext released = shop.lease("/z").acquireAsync().join();
        CompletableFuture<LeaseContext> waiting = shop.lease("/z").acquireAsync();
        cluster.nodes().forEach(node -> node.refusesClients(LATE).breakLines());
        released.releaseAsync();
        CompletableFuture<?> put = put(client);
        cluster.clock.passMillis(4_000);
        assertThat(UnknownOutcomeTest.failure(put).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);

        cluster.nodes().forEach(FakeNode::comesBack);
        cluster.await(cluster.await(waiting).releaseAsync());
        assertKept(kept);
    }

    @Test
    void aBareResetDoesNotHideTheReasonOfAnEarlierAttempt() {
        a.refusesClients(new StreamFailure(Kind.UNREACHABLE, "this port uses TLS"));
        CompletableFuture<?> put = put(client(List.of("a:1")));
        a.refusesClients(new StreamFailure(Kind.UNREACHABLE, StreamFailure.Reason.BROKE, "the connection broke"));
        cluster.clock.passMillis(31_000);
        assertThat(UnknownOutcomeTest.failure(put)).hasMessageContaining("this port uses TLS");
    }

    @Test
    void aClientThatIsRefusedForGoodStopsTrying() {
        LeaseContext lease = lock(client(VOTERS));
        cluster.nodes().forEach(node -> node.refusesClients(LATE).breakLines());
        cluster.clock.passMillis(15_000);
        assertThat(lease.isHeld()).isFalse();
        int connects = a.connects();
        cluster.clock.passMillis(60_000);
        assertThat(a.connects()).isEqualTo(connects);
    }

    // ---- other clusters

    @Test
    void aStrangerOfTheSameNameGetsNoCallEvenWhileTheClusterIsDownBriefly() {
        NamespaceManager client = client(VOTERS);
        LeaseContext lease = lock(client);
        b.belongsTo(2);
        a.cannotBeReached();
        c.cannotBeReached();
        CompletableFuture<?> put = put(client);
        cluster.clock.passMillis(4_000);
        a.comesBack();
        assertKept(lease);
        assertThat(put).isCompleted();
        assertThat(b.connects()).isPositive();
        assertThat(b.calls()).isEmpty();
    }

    @Test
    void strangersAtMostAddressesAreNotFollowedWhileOneNodeAnswersForTheCluster() {
        LeaseContext lease = lock(client(VOTERS));
        a.belongsTo(2).breakLines();
        b.belongsTo(2);
        cluster.lead("c:3");
        assertKept(lease);
    }

    @Test
    void aClusterThatWasCreatedAnewIsReportedAndUsed() {
        NamespaceManager client = client(VOTERS);
        LeaseContext lease = lock(client);
        for (int i = 0; i < 20; i++) {
            put(client).join();
        }
        cluster.clock.passMillis(20_000);
        cluster.createAnew(2);
        cluster.clock.passMillis(1_000);
        assertThat(lease.lost()).isCompletedWithValue(LossReason.MEMORY_LOST);
        assertThat(told).containsExactly(LossReason.MEMORY_LOST, new Recovered(0, List.of(), List.of(lease)));

        told.clear();
        LeaseContext next = lock(client);
        assertThat(cluster.await(client.namespace("shop").getAsync("/y", Consistency.SESSION)))
                .isEmpty();
        assertThat(a.call(FakeCall.aRead()).asRead().getMinRevision())
                .isLessThanOrEqualTo(cluster.state().revision());
        assertKept(next);
    }

    @Test
    void aStrangerAtOneOfThreeAddressesIsNotFollowedHoweverLongTheClusterIsDown() {
        NamespaceManager client = client(VOTERS);
        lock(client);
        a.cannotBeReached();
        b.belongsTo(2);
        c.cannotBeReached();
        for (int i = 0; i < 10; i++) {
            assertThat(put(client)).isNotDone();
            cluster.clock.passMillis(60_000);
        }
        assertThat(b.calls()).isEmpty();
        a.comesBack();
        assertThat(cluster.await(put(client)).version()).isEqualTo(1);
    }
}
