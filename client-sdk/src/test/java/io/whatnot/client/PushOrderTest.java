package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.state.Applied;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * At a follower the answer to a request comes from the leader, and what becomes of the request later is pushed by the
 * follower itself. Nothing orders the two, so no order of them may matter to the client.
 */
final class PushOrderTest {
    private final FakeCluster cluster = new FakeCluster("a:1").at(FeatureLevel.NEWEST);
    private final FakeNode a = cluster.node("a:1");
    private final Namespace ns = cluster.client().namespace("shop");
    private final Namespace others = cluster.client().namespace("shop");
    private final List<Runnable> answers = new ArrayList<>();

    /** The next request for a lease is carried out, but its answer is on its way until {@link #answersArrive}. */
    private void delayTheNextAnswer() {
        a.next(FakeCall.of(LeaseCommand.Acquire.class), call -> {
            Result result = call.carryOut();
            answers.add(() -> call.answer(result));
        });
    }

    private void answersArrive() {
        List.copyOf(answers).forEach(Runnable::run);
        answers.clear();
    }

    @Test
    void aLockThatIsGrantedBeforeTheAnswerQueuedArrivesIsHeld() {
        LeaseContext held = others.lease("/x").acquireAsync().join();
        delayTheNextAnswer();
        CompletableFuture<LeaseContext> wait = ns.lease("/x").acquireAsync();
        held.releaseAsync().join();
        assertThat(wait).isCompleted();
        answersArrive();
        assertThat(wait.join().isHeld()).isTrue();
        assertThat(cluster.leases()).containsExactly(wait.join().id());
        wait.join().releaseAsync().join();
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void anOldPushFromANodeThatLagsDoesNotHideTheLeadersGrant() {
        LeaseContext held = others.lease("/x").acquireAsync().join();
        CompletableFuture<LeaseContext> wait = ns.lease("/x").acquireAsync();
        FakeCall asked = a.calls(FakeCall.of(LeaseCommand.Acquire.class)).get(1);
        Result queued = asked.carryOut();
        cluster.holdPushesBack();
        held.releaseAsync().join();
        delayTheNextAnswer();
        a.breakLines();
        cluster.clock.passMillis(500); // the client connects and asks again
        assertThat(answers).hasSize(1);

        a.push(asked.session(), asked.sequence(), queued);
        answersArrive();

        assertThat(wait).isCompleted();
    }

    @Test
    void aClaimThatIsGrantedBeforeTheAnswerQueuedArrivesIsHeld() throws Exception {
        ns.pool("/quota").create(1);
        SemaphoreClaim held = others.pool("/quota").claim(1).acquireAsync().join();
        delayTheNextAnswer();
        CompletableFuture<SemaphoreClaim> wait = ns.pool("/quota").claim(1).acquireAsync();
        held.releaseAsync().join();
        assertThat(wait).isCompleted();
        answersArrive();
        assertThat(wait.join().isHeld()).isTrue();
    }

    @Test
    void aWaitThatTimesOutBeforeTheAnswerQueuedArrivesFailsAndItsEndIsAcknowledged() {
        others.lease("/x").acquireAsync().join();
        delayTheNextAnswer();
        CompletableFuture<LeaseContext> wait =
                ns.lease("/x").waitTimeout(Duration.ofMillis(100)).acquireAsync();
        cluster.clock.passMillis(110);
        assertThat(UnknownOutcomeTest.failure(wait)).isInstanceOf(LockTimeoutException.class);
        answersArrive();
        ns.lease("/y").acquireAsync().join();
        cluster.state()
                .sessions()
                .all()
                .forEach(session -> assertThat(session.value().ends().size())
                        .as("ends that the cluster has to remember")
                        .isZero());
    }

    @Test
    void aLeaseThatIsRevokedBeforeTheAnswerGrantedArrivesIsNotTakenForHeld() {
        delayTheNextAnswer();
        CompletableFuture<LeaseContext> asked = ns.lease("/x").acquireAsync();
        LeaseId id = cluster.leases().get(0);
        Refused revoked = new Refused(ErrorCode.LEASE_LOST, "revoked", new Detail.Ended(Cause.ADMIN));
        a.push(new Applied.Push(id, revoked));
        answersArrive();
        assertThat(UnknownOutcomeTest.failure(asked))
                .isInstanceOfSatisfying(
                        LeaseLostException.class,
                        lost -> assertThat(lost.reason()).isEqualTo(LossReason.REVOKED));
    }

    @Test
    void aNodeThatLagsAndTellsAnOldPlaceInLineTakesNoLockAway() {
        LeaseContext held = others.lease("/x").acquireAsync().join();
        List<Result> queued = new ArrayList<>();
        a.next(FakeCall.of(LeaseCommand.Acquire.class), call -> {
            queued.add(call.carryOut());
            call.answer(queued.get(0));
        });
        CompletableFuture<LeaseContext> wait = ns.lease("/x").acquireAsync();
        held.releaseAsync().join();
        a.push(new Applied.Push(wait.join().id(), queued.get(0)));
        assertThat(wait.join().isHeld()).isTrue();
        wait.join().releaseAsync().join();
        a.push(new Applied.Push(wait.join().id(), queued.get(0)));
        assertThat(cluster.leases()).isEmpty();
    }

    @Test
    void aLockThatIsGrantedAfterItsRequestWasGivenUpIsReleased() {
        LeaseContext held = others.lease("/x").acquireAsync().join();
        delayTheNextAnswer();
        CompletableFuture<LeaseContext> wait = ns.lease("/x").acquireAsync();
        wait.cancel(false);
        held.releaseAsync().join();
        answersArrive();
        assertThatThrownBy(wait::join).isInstanceOf(CancellationException.class);
        assertThat(cluster.leases()).isEmpty();
        assertThat(cluster.state().locks().waitingCount()).isZero();
    }
}
