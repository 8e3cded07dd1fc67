package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A cancelled request leaves no lease, whatever happens to the request and to its cancellation. */
final class CancelTest {
    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode a = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final Namespace ns = client.namespace("shop");
    private final List<FakeCall> late = new ArrayList<>();

    private void askAndCancel(Consumer<FakeCall> fateOfRequest) {
        a.next(FakeCall.of(LeaseCommand.Acquire.class), fateOfRequest);
        ns.lease("/x").waitTimeout(Duration.ofMinutes(1)).acquireAsync().cancel(false);
    }

    private void loseEverything() {
        cluster.forget();
        cluster.reform(7, 10_000);
        a.hint("a:1");
    }

    private void assertNoLeaseStays() {
        cluster.clock.pass(Duration.ofMinutes(2));
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void aLateRequestIsNotGrantedAfterTheClusterForgotItsCancellation() {
        askAndCancel(late::add);
        loseEverything();
        late.get(0).carryOutAndAnswer();
        assertNoLeaseStays();
    }

    @Test
    void aCancelledRequestThatWaitsForItsRetryIsNotSentAgain() {
        askAndCancel(FakeCall.leaderLost());
        loseEverything();
        assertNoLeaseStays();
    }

    @Test
    void aCancelledRequestWhoseAnswerWasLostIsNotSentAgain() {
        cluster.holdPushesBack();
        askAndCancel(FakeCall.answerLost());
        loseEverything();
        a.breakLines();
        assertNoLeaseStays();
    }

    @Test
    void aCancellationThatAFullSessionRefusesIsSentAgain() throws Exception {
        client.admin().changeSettings(Map.of("answersMax", 2L));
        a.next(FakeCall.aCommand(), late::add);
        ns.putAsync("/slow", Value.of("1"), Put.with());
        ns.put("/p", Value.of("1"));
        ns.put("/q", Value.of("1"));
        a.next(FakeCall.aCommand(), late::add);
        ns.putAsync("/slower", Value.of("1"), Put.with()); // keeps the request below from becoming stale
        askAndCancel(late::add);

        late.get(0).carryOutAndAnswer();
        ns.put("/r", Value.of("1")); // acknowledges the answers, so the session has room again
        late.get(2).carryOutAndAnswer();

        assertNoLeaseStays();
    }
}
