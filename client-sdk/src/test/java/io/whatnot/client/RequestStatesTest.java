package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.Simulated;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.SessionCommand;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every state of a lease request and of its session meets every input. Whatever the pair, the caller gets one outcome,
 * the cluster keeps no lease or wait that the client does not know, and the client goes on working.
 */
final class RequestStatesTest {
    enum Stage {
        SESSION_OPENING,
        ASKING_UNHEARD,
        ASKING_UNANSWERED,
        QUEUED,
        QUEUED_AND_ASKING_AGAIN,
        CANCELLING,
        SESSION_RECLAIMING,
        SESSION_CLOSING,
        HELD,
        RELEASING
    }

    enum Input {
        NOTHING,
        GRANT,
        CALLER_GIVES_UP,
        WAIT_TIMES_OUT,
        CONNECTION_BREAKS,
        CONNECTION_GOES_SILENT,
        NODE_REFUSES_FOR_A_WHILE,
        NO_NODE_FOR_A_TTL,
        CLOCK_JUMPS,
        SESSION_IS_ENDED,
        MEMORY_IS_LOST,
        NEW_CLUSTER,
        CLIENT_CLOSES
    }

    private final FakeCluster cluster = new FakeCluster("a:1").at(FeatureLevel.NEWEST);
    private final FakeNode node = cluster.node("a:1").belongsTo(1);
    private final NamespaceManager client = cluster.client();
    private final LeaseRequest request =
            client.namespace("shop").lease("/x").owner("ann").waitTimeout(Duration.ofSeconds(20));
    private final NamespaceManager other = cluster.client();
    private final LeaseContext blocker =
            other.namespace("shop").lease("/x").acquireAsync().join();
    private long term = 1;

    static Stream<Arguments> pairs() {
        return Arrays.stream(Stage.values())
                .flatMap(stage -> Arrays.stream(Input.values()).map(input -> Arguments.of(stage, input)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void nothingIsLeftBehind(Stage stage, Input input) {
        CompletableFuture<LeaseContext> asked = reach(stage);
        feed(input, asked);
        node.comesBack().asUsual();
        node.breakLines(); // so that the calls which the node ignored are sent again
        blocker.releaseAsync();
        cluster.clock.passMillis(40_000);

        assertThat(asked).isDone();
        List<LeaseContext> held =
                asked.isCompletedExceptionally() || !asked.join().isHeld() ? List.of() : List.of(asked.join());
        assertThat(cluster.leases())
                .isEqualTo(held.stream().map(LeaseContext::id).toList());
        if (input == Input.GRANT || input == Input.NOTHING || input == Input.CONNECTION_BREAKS) {
            boolean isOver = stage == Stage.CANCELLING || stage == Stage.RELEASING || stage == Stage.SESSION_CLOSING;
            assertThat(held).hasSize(isOver ? 0 : 1);
        }
        held.forEach(LeaseContext::releaseAsync);
        LeaseRequest again =
                input == Input.CLIENT_CLOSES ? other.namespace("shop").lease("/x") : request;
        assertThat(cluster.await(again.waitTimeout(Duration.ZERO).acquireAsync())
                        .isHeld())
                .isTrue();
    }

    private CompletableFuture<LeaseContext> reach(Stage stage) {
        switch (stage) {
            case SESSION_OPENING -> node.every(FakeCall.of(SessionCommand.Open.class), FakeCall.answerLost());
            case ASKING_UNHEARD -> node.every(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.requestLost());
            case ASKING_UNANSWERED -> node.every(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.answerLost());
            default -> {}
        }
        CompletableFuture<LeaseContext> asked = request.acquireAsync();
        switch (stage) {
            case SESSION_OPENING, ASKING_UNHEARD, ASKING_UNANSWERED, QUEUED -> {}
            case QUEUED_AND_ASKING_AGAIN -> {
                node.every(FakeCall.of(LeaseCommand.Acquire.class), FakeCall.answerLost());
                node.breakLines();
                cluster.clock.passMillis(100);
            }
            case CANCELLING -> {
                node.every(FakeCall.of(LeaseCommand.Cancel.class), FakeCall.requestLost());
                asked.cancel(false);
            }
            case SESSION_RECLAIMING -> {
                node.every(FakeCall.of(SessionCommand.Reclaim.class), FakeCall.requestLost());
                feed(Input.MEMORY_IS_LOST, asked);
            }
            case SESSION_CLOSING -> {
                node.every(FakeCall.of(SessionCommand.Close.class), FakeCall.requestLost());
                node.every(FakeCall.of(SessionCommand.Heartbeat.class), FakeCall.answerLost());
                cluster.clock.passMillis(10_000);
            }
            case HELD -> blocker.releaseAsync();
            case RELEASING -> {
                blocker.releaseAsync();
                node.every(FakeCall.of(LeaseCommand.Release.class), FakeCall.requestLost());
                asked.join().releaseAsync();
            }
        }
        return asked;
    }

    private void feed(Input input, CompletableFuture<LeaseContext> asked) {
        switch (input) {
            case NOTHING -> {}
            case GRANT -> blocker.releaseAsync();
            case CALLER_GIVES_UP -> asked.cancel(false);
            case WAIT_TIMES_OUT -> cluster.clock.passMillis(26_000);
            case CONNECTION_BREAKS -> node.breakLines();
            case CONNECTION_GOES_SILENT -> {
                node.swallowsBytes();
                cluster.clock.passMillis(6_000);
            }
            case NODE_REFUSES_FOR_A_WHILE -> node.refusesClients().breakLines();
            case NO_NODE_FOR_A_TTL -> {
                node.cannotBeReached();
                cluster.clock.passMillis(11_000);
            }
            case CLOCK_JUMPS -> cluster.clock.setWallClockOn(60_000);
            case SESSION_IS_ENDED ->
                node.calls(FakeCall.of(LeaseCommand.Acquire.class)).stream()
                        .skip(1)
                        .map(FakeCall::session)
                        .distinct()
                        .forEach(cluster::endSession);
            case MEMORY_IS_LOST -> {
                cluster.forget();
                cluster.found(FeatureLevel.NEWEST).reform(++term, 10_000);
                node.breakLines();
            }
            case NEW_CLUSTER -> cluster.createAnew(2);
            case CLIENT_CLOSES -> Simulated.closeAsync(client);
        }
        cluster.clock.passMillis(1_000);
    }
}
