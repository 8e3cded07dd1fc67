package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result.Waits;
import io.whatnot.core.model.Result.Waits.Period;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.WaitOutcome;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The history of waits comes from the node that knows most. */
@Timeout(60)
final class WaitsTest {
    private static final Instant FROM = Instant.ofEpochSecond(1_000);
    private static final Instant TO = Instant.ofEpochSecond(2_000);

    private final FakeCluster cluster = new FakeCluster("a:1", "b:1", "c:1");

    @Test
    void aNodeThatHasRestartedOrLaggedIsPassedOver() throws InterruptedException {
        knows("a:1", 1_900);
        knows("b:1", 1_100);
        knows("c:1", 0, new Period(Period.Kind.NOT_RECORDED, FROM, FROM.plusSeconds(500)));

        assertThat(ask().node()).isEqualTo("b:1");
        assertThat(cluster.nodes()).allMatch(node -> node.openLines() == 0);
    }

    @Test
    void oneNodeIsEnoughBesideAnOldAndADeadOne() throws InterruptedException {
        isOld("a:1");
        cluster.node("b:1").cannotBeReached();
        knows("c:1", 1_500);

        assertThat(ask().node()).isEqualTo("c:1");
    }

    @Test
    void aCompleteAnswerDoesNotWaitForASilentNode() throws InterruptedException {
        cluster.node("a:1").goSilent();
        isOld("b:1");
        knows("c:1", 0);

        assertThat(ask().node()).isEqualTo("c:1");
    }

    @Test
    void withoutAnyNodeTheErrorNamesThemAll() {
        cluster.nodes().forEach(FakeNode::cannotBeReached);

        assertThatThrownBy(this::ask).hasMessageContaining("no node answered at a:1, b:1, c:1");
    }

    @Test
    void aLocalManagerHasAHistoryUntilItIsClosed() throws Exception {
        Namespace jobs;
        try (NamespaceManager manager = NamespaceManager.local()) {
            jobs = manager.namespace("jobs");
            LeaseContext held = jobs.lease("/a").acquire();
            CompletableFuture<Object> queued = new CompletableFuture<>();
            CompletableFuture<LeaseContext> next =
                    jobs.lease("/a").onQueued(queued::complete).acquireAsync();
            queued.get();
            held.close();
            next.get().close();

            assertThat(jobs.waits("/", Instant.MIN, Instant.MAX, 5).waits())
                    .singleElement()
                    .satisfies(wait -> assertThat(wait.outcome()).isEqualTo(WaitOutcome.GRANTED));
        }
        assertThatThrownBy(() -> jobs.waits("/", FROM, TO, 5)).hasMessageContaining("this client is closed");
    }

    private Waits ask() throws InterruptedException {
        return cluster.client().namespace("n").waits("/", FROM, TO, 5);
    }

    private void knows(String node, long sinceSecond, Period... periods) {
        Waits answer = new Waits(
                new Revision(1),
                node,
                TO,
                Instant.ofEpochSecond(sinceSecond),
                0,
                List.of(),
                List.of(),
                List.of(periods),
                List.of());
        cluster.node(node).every(FakeCall.aRead(), call -> call.answer(answer));
    }

    private void isOld(String node) {
        cluster.node(node).every(FakeCall.aRead(), FakeCall.refused(ErrorCode.INVALID_ARGUMENT));
    }
}
