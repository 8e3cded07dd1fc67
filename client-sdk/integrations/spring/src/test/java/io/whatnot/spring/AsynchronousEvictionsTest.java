package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A method changes data in its caller's transaction, and returns a result that another thread completes. */
final class AsynchronousEvictionsTest extends TwoInstances {
    private final CompletableFuture<String> sent = new CompletableFuture<>();

    /** Another instance loads the old value after the body, and before the commit. */
    private void assertEvictedByTheCommitOf(Runnable body) {
        new TransactionTemplate(a.database).executeWithoutResult(status -> {
            body.run();
            inThread(() -> passUntil(() ->
                            "old".equals(b.read(KEY, "old")) && b.products().get(KEY) != null))
                    .join();
        });
        assertThat(b.read(KEY, "new")).isEqualTo("new");
    }

    private void completeElsewhere(CompletableFuture<String> returned) {
        inThread(() -> sent.complete(KEY)).join();
        returned.join();
    }

    @Test
    void aFutureThatCompletesBeforeTheCommit() {
        b.read("other", "kept");
        assertEvictedByTheCommitOf(() -> completeElsewhere(a.catalog.changeLater(KEY, sent)));
        assertThat(b.read("other", "loaded")).isEqualTo("kept");
    }

    @Test
    void aFutureThatFailsBeforeTheCommit() {
        assertEvictedByTheCommitOf(() -> {
            CompletableFuture<String> returned = a.catalog.saveLater(KEY, sent);
            inThread(() -> sent.completeExceptionally(new ArithmeticException()))
                    .join();
            assertThatThrownBy(returned::join).hasCauseInstanceOf(ArithmeticException.class);
        });
    }

    @Test
    void aFutureThatCompletesAfterTheCommitEvictsBothTimes() {
        List<CompletableFuture<String>> returned = new ArrayList<>();
        assertEvictedByTheCommitOf(() -> returned.add(a.catalog.changeLater(KEY, sent)));
        completeElsewhere(returned.get(0));
        assertThat(b.read(KEY, "newer")).isEqualTo("newer");
    }

    @Test
    void aFutureWhoseResultIsTheKey() {
        assertEvictedByTheCommitOf(() -> completeElsewhere(a.catalog.createLater(sent)));
    }

    @Test
    void aFutureThatIsCompleteAlreadyEvictsOnlyTheKeyInItsResult() {
        b.read("other", "kept");
        assertEvictedByTheCommitOf(() -> a.catalog.createLater(CompletableFuture.completedFuture(KEY)));
        assertThat(b.read("other", "loaded")).isEqualTo("kept");
    }

    @Test
    void aFutureInsideAScopeThatSuspendsAnotherManagersTransaction() {
        TransactionTemplate inner = new TransactionTemplate(b.database);
        assertEvictedByTheCommitOf(
                () -> inner.executeWithoutResult(status -> completeElsewhere(a.catalog.changeLater(KEY, sent))));
    }

    @Test
    void aPublisherThatIsOnlyReturnedInTheTransaction() {
        assertEvictedByTheCommitOf(() -> a.catalog.changeMono(KEY, Mono.never()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPublisherThatIsOnlySubscribedInTheTransaction(boolean isBeforeInvocation) {
        Mono<String> source = Mono.fromFuture(sent);
        Mono<String> change =
                isBeforeInvocation ? a.catalog.evictBeforeMono(KEY, source) : a.catalog.changeMono(KEY, source);
        assertEvictedByTheCommitOf(() -> completeElsewhere(change.toFuture()));
    }

    @Test
    void theTransactionReadsItsOwnChangeWhileTheFutureRuns() {
        a.read(KEY, "old");
        assertEvictedByTheCommitOf(() -> {
            a.catalog.changeLater(KEY, sent);
            assertThat(a.read(KEY, "uncommitted")).isEqualTo("uncommitted");
        });
    }
}
