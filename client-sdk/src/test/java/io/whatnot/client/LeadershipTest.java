package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whatnot.client.Leadership.Candidacy;
import io.whatnot.core.model.Actor;
import io.whatnot.core.model.PathException;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One candidate leads at a time, knows at once when it does not any more, and stands again. */
@Timeout(60)
final class LeadershipTest {
    private final NamespaceManager whatnot =
            NamespaceManager.builder().name("ann").local();
    private final Namespace ns = whatnot.namespace("shop");
    private final Leadership leadership = ns.leadership("/jobs/billing");
    private final BlockingQueue<LeaseContext> terms = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> interrupted = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        whatnot.close();
    }

    /** A body that goes on until it is interrupted. */
    private Candidacy stand() {
        return leadership.run(term -> {
            terms.add(term);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.add("interrupted");
                throw e;
            }
        });
    }

    @Test
    void oneLeadsAndWhenItStopsTheNextDoes() throws Exception {
        assertThat(leadership.leader()).isEmpty();
        Candidacy first = stand();
        LeaseContext term = terms.take();
        assertThat(first.isLeading()).isTrue();
        assertThat(leadership.leader()).map(Actor::name).contains("ann");
        Candidacy second = stand();
        assertThat(terms.poll(200, TimeUnit.MILLISECONDS)).isNull();
        assertThat(second.isLeading()).isFalse();

        first.close();
        assertThat(interrupted).as("it has ended once close returns").hasSize(1);
        assertThat(first.isLeading()).isFalse();
        assertThat(terms.take().token()).isGreaterThan(term.token());
        second.close();
        await().atMost(Duration.ofSeconds(20)).until(() -> leadership.leader().isEmpty());
        first.close(); // does nothing the second time
    }

    @Test
    void aLeaderThatLostItsLeaseIsInterruptedAndStandsAgain() throws Exception {
        try (Candidacy candidacy = stand()) {
            LeaseContext term = terms.take();
            whatnot.admin().revoke(term.id());
            interrupted.take();
            assertThat(term.isHeld()).isFalse();
            assertThat(terms.take().token()).isGreaterThan(term.token());
            assertThat(candidacy.isLeading()).isTrue();
        }
    }

    @Test
    void aLeaderWhoseSessionEndedLeadsAgainInAnother() throws Exception {
        try (Candidacy candidacy = stand()) {
            LeaseContext term = terms.take();
            whatnot.admin().endSession(term.id().session());
            interrupted.take();
            assertThat(terms.take().id().session()).isNotEqualTo(term.id().session());
            assertThat(candidacy.isLeading()).isTrue();
        }
    }

    @Test
    void aBodyThatThrowsOrReturnsStandsAgain() throws Exception {
        AtomicInteger terms = new AtomicInteger();
        CountDownLatch third = new CountDownLatch(1);
        try (Candidacy candidacy = leadership.run(term -> {
            switch (terms.incrementAndGet()) {
                case 1 -> throw new AssertionError("meant by the test");
                case 2 -> {} // returns
                default -> third.countDown();
            }
        })) {
            assertThat(third.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(candidacy).isNotNull();
        }
    }

    @Test
    void theBodyWritesUnderItsLeaseWhileOthersAreLockedOut() throws Exception {
        BlockingQueue<Long> versions = new LinkedBlockingQueue<>();
        try (Candidacy candidacy = leadership.run(term -> {
            versions.add(ns.put("/jobs/billing", Value.of("at work")).version());
            new CountDownLatch(1).await();
        })) {
            assertThat(versions.take()).isEqualTo(1);
            assertThat(candidacy.isLeading()).isTrue();
            assertThatThrownBy(() -> ns.put("/jobs/billing", Value.of("mine")))
                    .hasMessageContaining("LOCKED")
                    .hasMessageContaining("leader");
        }
    }

    @Test
    void aBodyMayCloseItsCandidacyAndGoesOnToItsEnd() throws Exception {
        CompletableFuture<Candidacy> candidacy = new CompletableFuture<>();
        BlockingQueue<Boolean> heldAfterClose = new LinkedBlockingQueue<>();
        candidacy.complete(leadership.run(term -> {
            candidacy.get().close();
            Thread.sleep(50); // would throw, had it been interrupted
            heldAfterClose.add(term.isHeld());
        }));
        assertThat(heldAfterClose.take()).isTrue();
        await().atMost(Duration.ofSeconds(20)).until(() -> leadership.leader().isEmpty());
        assertThat(heldAfterClose.poll(1_500, TimeUnit.MILLISECONDS))
                .as("it does not stand again")
                .isNull();
    }

    @Test
    void closingDoesNotWaitForEverForABodyThatTakesNoNoticeOfInterrupts() throws Exception {
        try (NamespaceManager other =
                NamespaceManager.builder().sessionTtl(Duration.ofSeconds(1)).local()) {
            CountDownLatch mayEnd = new CountDownLatch(1);
            CountDownLatch began = new CountDownLatch(1);
            Candidacy candidacy = other.namespace("shop").leadership("/a").run(term -> {
                began.countDown();
                while (mayEnd.getCount() > 0) {
                    Thread.interrupted();
                }
            });
            began.await();
            candidacy.close();
            assertThat(mayEnd.getCount()).isEqualTo(1);
            mayEnd.countDown();
        }
    }

    @SuppressWarnings("NullAway") // that is what it is for
    private static LeaseRequest.LeaseTask nothing() {
        return null;
    }

    @Test
    void badInputIsRefusedAtOnce() {
        assertThatThrownBy(() -> ns.leadership("jobs")).isInstanceOf(PathException.class);
        assertThatThrownBy(() -> leadership.run(nothing()))
                .isInstanceOf(NullPointerException.class)
                .hasMessage("body must not be null");
    }
}
