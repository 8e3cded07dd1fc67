package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ElementView;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No failure ends a kept element or a candidacy, and {@code health()} reports those that can't work. */
final class RecipeRecoveryTest {
    private static final String PATH = "/services/1";

    private final FakeCluster cluster = new FakeCluster("a:1");
    private final FakeNode node = cluster.node("a:1");
    private final NamespaceManager client = cluster.client();
    private final Namespace ns = client.namespace("shop");

    private CompletableFuture<KeptElement> startKeeping() {
        CompletableFuture<KeptElement> kept = ns.keepAsync(PATH, Value.of("a"));
        node.watch().state(cluster.state().revision());
        return kept;
    }

    /** Lets time pass, while the node keeps its watch stream alive. */
    private void pass(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            node.progress(cluster.state().revision());
            cluster.clock.passMillis(500);
        }
    }

    private Optional<String> text() {
        return cluster.await(ns.getAsync(PATH, Consistency.LINEARIZABLE))
                .map(ElementView::value)
                .map(Value::text);
    }

    private String problem() {
        return client.health().problem().orElse("");
    }

    // ---- kept elements

    @ParameterizedTest
    @EnumSource(names = {"PERMISSION_DENIED", "NO_SUCH_NAMESPACE", "INTERNAL"})
    void anElementIsKeptAfterItsWatchHasEnded(ErrorCode why) {
        cluster.await(startKeeping());
        node.watch().ended(why);
        assertThat(problem()).as("a short trouble is not reported").isEmpty();
        cluster.await(ns.deleteAsync(PATH, Put.with()));
        cluster.clock.passMillis(1_000);
        if (node.watch().start().getInitialState()) {
            node.watch().state(cluster.state().revision());
        } else { // the same watch goes on
            node.watch().events(cluster.state().revision(), PATH);
        }
        assertThat(text()).contains("a");
        pass(6);
        assertThat(problem()).isEmpty();
    }

    @Test
    void aWatchThatKeepsEndingIsReportedUntilTheElementIsClosed() {
        KeptElement kept = cluster.await(startKeeping());
        for (int i = 0; i < 4; i++) {
            node.watch().ended(ErrorCode.PERMISSION_DENIED);
            pass(2);
        }
        assertThat(problem()).contains("the kept element /services/1 in shop does not work", "PERMISSION_DENIED");
        kept.close();
        assertThat(problem()).isEmpty();
        assertThat(text()).isEmpty();
    }

    @Test
    void anElementOnTheSharedWatchComesBackAfterAGapWithoutTheWholeState() {
        for (int i = 0; i < 100; i++) {
            ns.keepAsync("/others/" + i, Value.of("a"));
            node.watch().state(cluster.state().revision());
        }
        CompletableFuture<KeptElement> kept = ns.keepAsync(PATH, Value.of("a"));
        FakeWatch shared = node.watches().get(100);
        FakeWatch own = node.watches().get(101);
        own.state(cluster.state().revision());
        cluster.await(kept);
        assertThat(own.isOver()).isTrue();

        cluster.await(ns.deleteAsync(PATH, Put.with()));
        shared.ended(ErrorCode.COMPACTED);
        pass(2);
        assertThat(node.watch().start().getPath()).isEqualTo("/");
        assertThat(node.watch().start().getInitialState()).isFalse();

        assertThat(text()).contains("a");
        assertThat(problem()).isEmpty();
    }

    @Test
    void aPutThatKeepsFailingIsReportedUntilItSucceeds() {
        KeptElement kept = cluster.await(startKeeping());
        node.every(FakeCall.of(ElementCommand.Put.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        kept.value(Value.of("b"));
        pass(4);
        assertThat(problem()).isEmpty();
        pass(2);
        assertThat(problem()).startsWith("the kept element /services/1 in shop does not work: PERMISSION_DENIED");
        node.asUsual();
        pass(2);
        assertThat(text()).contains("b");
        assertThat(problem()).isEmpty();
    }

    @Test
    void aDeletionThatFailsIsRepeated() {
        KeptElement kept = cluster.await(startKeeping());
        node.next(FakeCall.of(ElementCommand.Delete.class), FakeCall.refused(ErrorCode.LOCKED));
        kept.close();
        assertThat(text()).contains("a");
        pass(1);
        assertThat(text()).isEmpty();
    }

    @Test
    void aFirstPutWithAnUnknownOutcomeLeavesNoElement() {
        node.next(FakeCall.of(ElementCommand.Put.class), call -> {
            Result.Written written = (Result.Written) call.carryOut();
            call.answer(new Result.Done(written.revision())); // the client can't tell what this answer means
        });
        assertThat(startKeeping()).isCompletedExceptionally();
        assertThat(text()).isEmpty();
    }

    // ---- candidacies

    @ParameterizedTest
    @EnumSource(names = {"PERMISSION_DENIED", "NO_SUCH_NAMESPACE", "TOO_MANY_WAITERS"})
    void aCandidacyThatIsRefusedIsReportedUntilItJoinsTheQueue(ErrorCode why) {
        LeaseContext leader = cluster.await(ns.lease("/leader").acquireAsync());
        node.every(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.refused(why));
        AtomicInteger terms = new AtomicInteger();
        ns.leadership("/leader").run(term -> terms.incrementAndGet());
        pass(6);
        assertThat(problem()).startsWith("the candidacy at /leader in shop does not work: " + why);
        node.asUsual();
        pass(2);
        assertThat(problem()).isEmpty();
        leader.releaseAsync();
        assertThat(terms).hasValue(1);
    }

    @Test
    void aCandidacyOutlastsAnOutageAndItsSession() {
        cluster.await(cluster.client().namespace("shop").lease("/leader").acquireAsync());
        AtomicInteger terms = new AtomicInteger();
        ns.leadership("/leader").run(term -> terms.incrementAndGet());
        node.cannotBeReached();
        pass(30);
        assertThat(terms).hasValue(0);
        node.comesBack();
        pass(10);
        assertThat(terms).hasPositiveValue();
        assertThat(problem()).isEmpty();
    }

    @Test
    void aClosedCandidacyIsNotReportedAndAsksNoMore() {
        node.every(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        Candidacy candidacy = ns.leadership("/leader").run(term -> {});
        pass(6);
        candidacy.close();
        int asked = node.calls(FakeCall.of(LeaseCommand.Acquire.class)).size();
        pass(6);
        assertThat(problem()).isEmpty();
        assertThat(node.calls(FakeCall.of(LeaseCommand.Acquire.class))).hasSize(asked);
    }

    @Test
    void bothComeBackInAClusterThatWasCreatedAnew() {
        node.belongsTo(1);
        cluster.await(startKeeping());
        cluster.await(cluster.client().namespace("shop").lease("/leader").acquireAsync());
        AtomicInteger terms = new AtomicInteger();
        ns.leadership("/leader").run(term -> terms.incrementAndGet());
        pass(1);
        assertThat(terms).hasValue(0);

        cluster.forget();
        node.belongsTo(2).breakLines();
        pass(15);
        assertThat(text()).isEmpty();
        node.watch().state(cluster.state().revision());
        pass(1);
        assertThat(text()).contains("a");
        assertThat(terms).hasPositiveValue();
        assertThat(problem()).isEmpty();
    }

    @Test
    void bothStopTryingWhenTheClientIsClosed() {
        KeptElement kept = cluster.await(startKeeping());
        node.every(FakeCall.of(ElementCommand.Put.class), FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        kept.value(Value.of("b"));
        ns.leadership("/leader").run(term -> {});
        cluster.await(Simulated.closeAsync(client));
        cluster.clock.pass(Duration.ofMinutes(1));
        assertThat(cluster.clock.pending()).isZero();
    }
}
