package io.whatnot.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.whatnot.cache.KeyGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionTemplate;

/** What the evictions of one transaction have in common, and what its thread must not wait for. */
final class JointEvictionsTest extends TwoInstances {
    private final AtomicInteger price = new AtomicInteger();

    private void commit(Runnable body) {
        new TransactionTemplate(a.database).executeWithoutResult(status -> body.run());
    }

    private @Nullable String page() {
        return b.caches.getCache("offers").get(KEY, () -> b.catalog.find(KEY, price::toString));
    }

    @Test
    void aPageThatIsBuiltFromACachedPriceIsNeverStale() {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> reading = inThread(() -> {
            while (!isOver.get()) {
                page();
            }
        });
        try {
            for (int change = 0; change < 300; change++) {
                commit(() -> {
                    a.caches.getCache("offers").evict(KEY);
                    a.catalog.change(KEY, price::incrementAndGet);
                });
                assertThat(page()).isEqualTo(price.toString());
            }
        } finally {
            isOver.set(true);
        }
        reading.join();
    }

    @Test
    void aTransactionDoesNotReadAGroupThatItEvicts() {
        a.read(KEY, "old");
        b.read(KEY, "old");
        commit(() -> {
            a.catalog.evict(KeyGroup.of("ann"));
            assertThat(a.read(KEY, "uncommitted")).isEqualTo("uncommitted");
        });
        assertThat(List.of(a, b)).allMatch(instance -> instance.products().get(KEY) == null);
    }

    @Test
    void aTransactionDoesNotWaitForEverForALoadThatWaitsForItsRow() {
        CompletableFuture<Void> isLoading = new CompletableFuture<>();
        CompletableFuture<String> row = new CompletableFuture<>();
        CompletableFuture<Void> other = inThread(() -> a.catalog.findOnce(KEY, () -> {
            isLoading.complete(null);
            return row.join();
        }));
        isLoading.join();
        commit(() -> assertThat(a.catalog.findOnce(KEY, () -> "own")).isEqualTo("own"));
        row.complete("committed");
        other.join();
    }
}
