package io.whatnot.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ElementCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Marks that no commit needs, but whose put or deletion has failed. */
final class AbandonedMarksTest extends CachingClients {
    private static final KeyHash KEY = new KeyHash(7, 1);
    private static final Predicate<FakeCall> PUT = FakeCall.of(ElementCommand.Put.class);
    private static final Predicate<FakeCall> DELETE = FakeCall.of(ElementCommand.Delete.class);
    private static final String PROBLEM = "the deletion of marks in the cache /products in shop does not work";

    private final Coherence cache = Coherence.of(ns, "/products", 1, Duration.ofSeconds(3), cluster.clock::nanoTime);

    private MarkedCommit mark() {
        return MarkedCommit.begin(cache.writer, CacheKeys.of(KEY.asKey()), List.of(KEY.asGroup()));
    }

    private void commit() {
        MarkedCommit commit = mark();
        cluster.await(commit.ready());
        cluster.await(commit.release());
    }

    private int marks() {
        return cluster.state().elements().countBelow("shop", AbsolutePath.parse("/products/coherent-cache/marks"));
    }

    private FakeCall lastAttemptToPut() {
        List<FakeCall> attempts = node.calls(PUT);
        return attempts.get(attempts.size() - 1);
    }

    private void letAPutTimeOut() {
        node.every(PUT, FakeCall.requestLost());
        MarkedCommit commit = mark();
        while (!commit.ready().isDone()) {
            cluster.clock.passMillis(100);
        }
        assertThat(commit.ready()).isCompletedExceptionally();
        commit.cancel();
    }

    @Test
    void aPutThatIsAppliedAfterItsTimeOutIsDeleted() {
        letAPutTimeOut();
        cluster.clock.passMillis(2_000);
        assertThat(lastAttemptToPut().carryOut()).isInstanceOf(Result.Written.class);
        assertThat(marks()).isOne();

        node.asUsual();
        node.breakLines();
        cluster.clock.passMillis(2_000);
        assertThat(marks()).isZero();
    }

    @Test
    void aPutThatIsAppliedButNeverAnsweredIsDeleted() {
        letAPutTimeOut();
        lastAttemptToPut().carryOut();
        assertThat(marks()).isOne();
        cluster.clock.passMillis(2_000);
        assertThat(marks()).isZero();
    }

    @Test
    void aPutThatIsCancelledBeforeItsAnswerIsDeleted() {
        node.next(PUT, FakeCall.requestLost());
        mark().cancel();
        lastAttemptToPut().carryOutAndAnswer();
        assertThat(node.calls(DELETE)).hasSize(1);
        assertThat(marks()).isZero();
    }

    @Test
    void aDeletionThatFailsIsReportedAndRepeated() {
        node.every(DELETE, FakeCall.refused(ErrorCode.INTERNAL));
        commit();
        commit();
        cluster.clock.passMillis(6_000);
        assertThat(marks()).isEqualTo(2);
        assertThat(client.health().toString()).contains(PROBLEM);

        node.asUsual();
        cluster.clock.passMillis(2_000);
        assertThat(marks()).isZero();
        assertThat(client.health().isHealthy()).isTrue();
    }

    @Test
    void marksThatMayNotBeDeletedCountTowardsTheLimitAndAreReportedUntilTheyExpire() {
        node.every(DELETE, FakeCall.refused(ErrorCode.PERMISSION_DENIED));
        for (int commits = 0; commits < 250; commits++) {
            commit();
        }
        assertThat(marks()).isEqualTo(201);
        cluster.clock.passMillis(50_000);
        assertThat(client.health().toString()).contains(PROBLEM, "refused by the script");
        assertThat(node.calls(DELETE)).hasSizeLessThan(210);

        cluster.clock.passMillis(12_000);
        assertThat(client.health().isHealthy()).isTrue();
    }
}
