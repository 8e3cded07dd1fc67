package io.whatnot.samples.recipes;

import io.whatnot.client.Consistency;
import io.whatnot.client.Namespace;
import io.whatnot.client.Put;
import io.whatnot.core.model.Value;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Counts articles without blocking a thread. */
public record Stock(Namespace namespace) {
    /** Adds to the number of an article, and completes with the new one. */
    public CompletableFuture<Long> add(String article, long count) {
        String path = "/stock/" + article;
        return namespace
                .lease(path)
                .waitTimeout(Duration.ofSeconds(5))
                .composeAsync(lease -> namespace
                        .getAsync(path, Consistency.LINEARIZABLE)
                        .thenApply(found ->
                                found.map(e -> Long.parseLong(e.value().text())).orElse(0L) + count)
                        .thenCompose(sum -> namespace
                                .putAsync(
                                        path,
                                        Value.of(sum.toString()),
                                        Put.with().lease(lease))
                                .thenApply(written -> sum)));
    }
}
