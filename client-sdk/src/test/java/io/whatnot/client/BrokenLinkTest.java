package io.whatnot.client;

import static io.whatnot.client.FakeCall.anything;
import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.SessionCommand;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The host of an elastic instance can't reach the leader's host, but reaches the other members (I23). */
final class BrokenLinkTest {
    private static final String LEADER = "leader:1";
    private static final String OWN = "own:1";

    private final FakeCluster cluster = new FakeCluster(LEADER, OWN);
    private final FakeNode own = cluster.node(OWN);

    /** The link breaks at any point of the heartbeat period, and the own node notices that sooner or later. */
    static Stream<Arguments> breaks() {
        return Stream.of(3, 5)
                .flatMap(members -> Stream.of(100, 1_700, 3_300)
                        .flatMap(after -> Stream.of(0, 1_000, 3_400, 30_000)
                                .map(notice -> Arguments.of(members, after, notice))));
    }

    @ParameterizedTest
    @MethodSource("breaks")
    void theClientKeepsItsLeaseThroughAnotherMember(int members, int breakMillis, int noticeMillis) {
        List<String> others =
                IntStream.range(2, members).mapToObj(n -> "m" + n + ":1").toList();
        others.forEach(cluster::add);
        cluster.members = Stream.concat(Stream.of(LEADER, OWN), others.stream()).toList();
        cluster.earlyMembers = members == 3 ? cluster.members : List.of();
        NamespaceManager client = cluster.client(Simulated.options(List.of(OWN), "ann", "", 10_000, 30_000, 0.01));
        Simulated.followOwnInstance(client);
        LeaseContext lease = cluster.await(client.namespace("shop").lease("/l").acquireAsync());
        cluster.clock.passMillis(breakMillis);

        cluster.node(LEADER).isNowhere();
        own.every(FakeCall.of(SessionCommand.Heartbeat.class), FakeCall.requestLost());
        cluster.clock.passMillis(noticeMillis);
        own.losesTheLeader();
        cluster.clock.passMillis(60_000);

        assertThat(lease.isHeld()).isTrue();
        assertThat(client.health().problem()).isEmpty();

        cluster.node(LEADER).comesBack();
        own.findsTheLeader();
        cluster.clock.passMillis(200_000);
        others.forEach(member -> cluster.node(member).every(anything(), call -> {
            throw new AssertionError("the client has stayed at " + member);
        }));
        cluster.clock.passMillis(10_000);
        assertThat(lease.isHeld()).isTrue();
    }
}
