package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.client.internal.Simulated;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.core.model.SessionCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a slow election, the leader can answer a read before a heartbeat. The writer of a cache is then no longer cut off. */
final class CutOffWriterTest {
    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final Namespace shop = cluster.client().namespace("shop");
    private final Coherence cache = Coherence.of(shop, "/prices", 10, Duration.ofMillis(2_500), () -> 0);
    private final List<FakeCall> heartbeats = new ArrayList<>();

    /** A change keeps running, so that the client is still registered. */
    @BeforeEach
    void loseTheLeaderForMostOfTheTtl() {
        cluster.await(cache.writer.announceChange());
        node.every(FakeCall.of(SessionCommand.Heartbeat.class), FakeNode.noLeader());
        cluster.clock.passMillis(3_200);
        node.every(FakeCall.aCommand(), FakeNode.noLeader());
        cluster.clock.passMillis(4_000);
        assertRefused();
    }

    @Test
    void aChangeWaitsForTheHeartbeat() {
        answerOnlyARead();

        CompletableFuture<Void> known = cache.writer.announceChange();
        cluster.clock.passMillis(600);
        assertThat(known).isNotDone();

        node.asUsual();
        heartbeats.forEach(FakeCall::carryOutAndAnswer);
        cluster.await(known);
        assertThat(cache.writer.isRegistered()).isTrue();
    }

    @Test
    void aChangeWaitsForTheNextSessionIfTheHeartbeatComesTooLate() {
        answerOnlyARead();

        cluster.await(cache.writer.announceChange());

        assertThat(node.calls(FakeCall.of(SessionCommand.Open.class))).hasSize(2);
        assertThat(cache.writer.isRegistered()).isTrue();
    }

    @Test
    void aChangeWaitsForASessionThatIsOpening() {
        node.every(FakeCall.of(SessionCommand.Open.class), FakeNode.noLeader());
        cluster.clock.passMillis(4_000);
        assertRefused();
        cluster.await(shop.getAsync("/stock", Consistency.LINEARIZABLE));

        CompletableFuture<Void> known = cache.writer.announceChange();
        node.asUsual();

        cluster.await(known);
        assertThat(cache.writer.isRegistered()).isTrue();
    }

    @Test
    void changesAreRefusedAgainIfTheLeaderSaysNoMore() {
        answerOnlyARead();
        node.isNowhere();
        cluster.clock.passMillis(3_400);
        assertRefused();
    }

    @Test
    void theWaitEndsWithTheRequestTimeOutAlsoIfTheSessionLastsLonger() {
        FakeCluster other = new FakeCluster("b:1");
        Namespace patient = other.client(Simulated.options(List.of("b:1"), "bob", "", 120_000, 5_000, 0.01))
                .namespace("shop");
        Coherence prices = Coherence.of(patient, "/prices", 10, Duration.ofMillis(2_500), () -> 0);
        other.await(prices.writer.announceChange());
        other.node("b:1").every(FakeCall.of(SessionCommand.Heartbeat.class), heartbeats::add);
        other.clock.passMillis(85_000);
        other.await(patient.getAsync("/stock", Consistency.LINEARIZABLE));

        CompletableFuture<Void> known = prices.writer.announceChange();
        other.clock.passMillis(6_000);

        assertThatThrownBy(() -> known.getNow(null)).hasMessageContaining("could not register as a writer");
    }

    private void answerOnlyARead() {
        node.asUsual();
        node.every(FakeCall.of(SessionCommand.Heartbeat.class), heartbeats::add);
        cluster.await(shop.getAsync("/stock", Consistency.LINEARIZABLE));
    }

    private void assertRefused() {
        assertThatThrownBy(() -> cache.writer.announceChange().getNow(null))
                .hasMessageContaining("can't reach its cluster");
    }
}
