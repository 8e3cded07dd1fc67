package io.whatnot.client;

import static io.whatnot.client.FakeCall.anything;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.base.ClientOptions;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Value;
import io.whatnot.core.protocol.v1.V1;
import io.whatnot.core.wire.ClusterId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A client of an elastic cluster. Former members swallow all bytes, as the addresses of deleted pods do. */
final class ChangingMembersTest {
    private static final String OWN = "own:1";

    private final FakeCluster cluster = new FakeCluster(OWN);
    private final FakeNode own = cluster.node(OWN).belongsTo(1);
    private final List<Recovered> recoveries = new ArrayList<>();
    private final ClientOptions options =
            Simulated.options(List.of(OWN), "ann", "", 10_000, 120_000, 0.01, true, recoveries::add);
    private final NamespaceManager client = cluster.client(options);
    private String waitsFor = "";
    private long ownClusterId = 1;

    private void followOwnInstance() {
        Simulated.followOwnInstance(
                client,
                () -> 0,
                () -> waitsFor,
                () -> V1.StatusReply.newBuilder()
                        .setLeader(cluster.leader(OWN))
                        .setClusterId(ClusterId.text(ownClusterId))
                        .build());
    }

    /** Starts five members with new addresses; the first leads. */
    private List<String> members(int first) {
        List<String> members =
                IntStream.range(first, first + 5).mapToObj(n -> "m" + n + ":1").toList();
        members.forEach(member -> cluster.add(member).belongsTo(1));
        cluster.members = members;
        cluster.lead(members.get(0));
        return members;
    }

    private void vanish(List<String> members) {
        members.forEach(member -> cluster.node(member).isNowhere());
    }

    private CompletableFuture<?> put() {
        return client.namespace("shop").putAsync("/x", Value.of("1"), Put.with());
    }

    /** The time on the virtual clock until a put has succeeded. */
    private long stallMillis() {
        long before = cluster.clock.elapsedMillis();
        cluster.await(put());
        return cluster.clock.elapsedMillis() - before;
    }

    @Test
    void plannedReplacementsCostNoTimeAndLeaveNothingBehind() {
        followOwnInstance();
        List<String> members = members(0);
        for (int first = 1; first < 300; first++) {
            assertThat(stallMillis()).isZero();
            String leaver = members.get(0);
            members = members(first);
            cluster.node(leaver).isNowhere();
        }

        assertThat(Simulated.endpoints(client)).hasSize(6).contains(OWN).containsAll(members);
    }

    @Test
    void whenAllKnownMembersAreGoneTheOwnInstanceIsAskedFirst() {
        followOwnInstance();
        List<String> old = members(0);
        stallMillis();
        vanish(old);
        members(10);

        assertThat(stallMillis()).isLessThan(2_000);
        assertThat(recoveries).isEmpty();
    }

    @Test
    void aClientWithoutAnInstanceSoonAsksItsConfiguredName() {
        List<String> old = members(0);
        stallMillis();
        vanish(old);
        members(10);

        assertThat(stallMillis()).isLessThan(4_500);
    }

    @Test
    void theOwnPortMayCloseForAMoment() {
        followOwnInstance();
        stallMillis();
        own.cannotBeReached();
        CompletableFuture<?> put = put();
        cluster.clock.passMillis(200);
        own.comesBack();
        cluster.clock.passMillis(400);

        assertThat(put).isCompleted();
    }

    @Test
    void withoutALeaderTheClientWaitsAtItsOwnInstanceAndSaysWhy() {
        followOwnInstance();
        List<String> old = members(0);
        stallMillis();
        vanish(old);
        own.every(FakeCall.anAttachment().negate(), FakeNode.noLeader());
        cluster.members = Stream.concat(old.stream(), Stream.of(OWN)).toList();
        cluster.lead(null);
        waitsFor = "it waits for m0:1";
        cluster.clock.passMillis(20_000);
        int connects = own.connects();
        CompletableFuture<?> put = put();
        cluster.clock.passMillis(40_000);

        assertThat(client.health().problem()).contains("this instance has no cluster: it waits for m0:1");
        assertThat(own.connects()).as("it has never left").isEqualTo(connects);

        own.asUsual();
        waitsFor = "";
        cluster.lead(OWN);
        cluster.clock.passMillis(100);
        assertThat(put).isCompleted();
        assertThat(client.health().isHealthy()).isTrue();
    }

    @Test
    void anInstanceWithoutDataSendsTheClientToAMemberWhileItKnowsNoLivingLeader() {
        followOwnInstance();
        List<String> members = members(0);
        stallMillis();
        own.every(anything(), FakeNode.noLeader());
        cluster.node(members.get(0)).cannotBeReached();

        assertThat(stallMillis()).isLessThan(500);
    }

    @Test
    void theClientMovesToTheNewClusterOfItsOwnInstanceAtOnce() {
        followOwnInstance();
        List<String> old = members(0);
        LeaseContext lease = cluster.await(client.namespace("shop").lease("/l").acquireAsync());
        vanish(old);
        cluster.members = List.of(OWN);
        cluster.lead(OWN);
        cluster.createAnew(2);

        assertThat(stallMillis()).isLessThan(1_000);
        assertThat(recoveries)
                .singleElement()
                .satisfies(each -> assertThat(each.lost()).containsExactly(lease));
    }

    @Test
    void aClientThatCannotLogInAtItsOwnInstanceStillFollowsIt() {
        followOwnInstance();
        own.cannotBeReached();
        List<String> old = members(0);
        assertThat(stallMillis()).isLessThan(500);

        old.forEach(member -> cluster.node(member).cannotBeReached());
        members(10);
        ownClusterId = 2;
        cluster.createAnew(2);

        assertThat(stallMillis()).isLessThan(1_000);
        assertThat(recoveries).hasSize(1);
    }

    @Test
    void strangersAtAllFormerAddressesDoNotAttractTheClient() {
        followOwnInstance();
        List<String> old = members(0);
        stallMillis();
        own.cannotBeReached();
        old.forEach(member -> cluster.node(member).belongsTo(2).breakLines());
        CompletableFuture<?> put = put();
        cluster.clock.pass(Duration.ofSeconds(5));

        assertThat(put).isNotDone();
        assertThat(recoveries).isEmpty();
    }

    @Test
    void watchesGoToMembersWhichTheOwnInstanceNames() {
        followOwnInstance();
        List<String> old = members(0);
        stallMillis();
        client.namespace("shop").watch("/x").startInBackground((at, events) -> {});
        assertThat(own.watches()).as("it has no data").isEmpty();

        FakeNode serving = old.stream()
                .map(cluster::node)
                .filter(node -> !node.watches().isEmpty())
                .findFirst()
                .orElseThrow();
        vanish(old);
        serving.breakLines();
        cluster.add("m10:1").belongsTo(1);
        cluster.members = List.of("m10:1");
        cluster.clock.passMillis(200);
        own.watches().get(0).ended(ErrorCode.UNAVAILABLE, "m10:1");
        cluster.clock.passMillis(500);

        assertThat(cluster.node("m10:1").watches()).hasSize(1);
    }
}
