package io.whatnot.spring;

import io.whatnot.cache.CoherentCache;
import io.whatnot.client.ClientClosedException;
import io.whatnot.client.WhatnotException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The evictions that wait for the end of a transaction or a call. Each cache among them is {@linkplain CoherentCache#announceChange
 * announced} until they are sent. Nothing here blocks: a step returns a future that never fails, whose result tells the failures to
 * the application. So the caller chooses the thread of the application's handler. A null key stands for all.
 */
final class Evictions {
    /** For each cache. Beyond it, the cache is cleared. */
    static final int KEYS_MAX = 1_000;

    /** Those of one cache. */
    private static final class Batch {
        final NamedCache cache;
        final CoherentCache.Change change;
        final Map<Object, Report> keys = new LinkedHashMap<>();

        /** Null unless the cache is cleared. */
        @Nullable
        Report all;

        /** For a failure before any key is known. */
        Report expected = (failure, cache) -> {};

        /** The handler has had a failure, so nobody waits for the evictions. */
        volatile boolean hasFailed;

        Batch(NamedCache cache) {
            this.cache = cache;
            this.change = cache.entries().announceChange();
        }

        List<Report> reports() {
            return all != null ? List.of(all) : keys.isEmpty() ? List.of(expected) : List.copyOf(keys.values());
        }
    }

    private final Map<NamedCache, Batch> batches = new LinkedHashMap<>();

    /** Announces that evictions of the cache will be added. */
    synchronized void expect(NamedCache cache, Report report) {
        batches.computeIfAbsent(cache, Batch::new).expected = report;
    }

    synchronized void add(NamedCache cache, @Nullable Object key, Report report) {
        Batch batch = batches.computeIfAbsent(cache, Batch::new);
        if (key != null && batch.all == null) {
            batch.keys.put(key, report);
        }
        if (key == null || batch.keys.size() > KEYS_MAX) {
            batch.all = report;
            batch.keys.clear();
        }
    }

    synchronized boolean has(NamedCache cache, Object key) {
        Batch batch = batches.get(cache);
        return batch != null && (batch.all != null || batch.keys.containsKey(key));
    }

    /** Leaves them to a transaction. */
    void moveTo(Evictions other) {
        for (Batch batch : takeAll()) {
            batch.keys.forEach((key, report) -> other.add(batch.cache, key, report));
            if (batch.all != null) {
                other.add(batch.cache, null, batch.all);
            }
            batch.change.close();
        }
    }

    /** Forgets them. */
    void drop() {
        takeAll().forEach(batch -> batch.change.close());
    }

    private synchronized List<Batch> takeAll() {
        List<Batch> all = List.copyOf(batches.values());
        batches.clear();
        return all;
    }

    /** Finds out whether the change may be committed: the readers must learn of it even if this process dies. */
    synchronized CompletableFuture<Runnable> check() {
        List<CompletableFuture<Runnable>> steps = new ArrayList<>();
        for (Batch batch : batches.values()) {
            if (!batch.hasFailed) {
                try (CoherentCache.Change now = batch.cache.entries().announceChange()) {
                    steps.add(outcome(
                            batch,
                            batch.cache.patience().admit(batch.cache, now.known()),
                            (name, why) ->
                                    "the change is refused before its commit, because its evictions from the cache \""
                                            + name
                                            + "\" would fail. Try again later, or let a CacheErrorHandler ignore this"
                                            + " and accept old values in other processes meanwhile. The reason: "
                                            + why));
                }
            }
        }
        return all(steps);
    }

    /**
     * Sends and forgets them.
     *
     * @param after what has happened before, as in "the transaction has committed"
     */
    CompletableFuture<Runnable> send(String after) {
        List<CompletableFuture<Runnable>> steps = new ArrayList<>();
        for (Batch batch : takeAll()) {
            CompletableFuture<Void> sent = CompletableFuture.completedFuture(batch.cache.entries())
                    .thenCompose(
                            entries -> // so that an exception of a key's text is a failure like others
                            batch.all != null
                                            ? entries.invalidateAllAsync()
                                            : entries.invalidateAllAsync(batch.keys.keySet()));
            batch.change.close();
            if (!batch.hasFailed) {
                steps.add(outcome(
                        batch,
                        batch.cache.patience().limit(batch.cache, sent),
                        (name, why) -> after + ", but its evictions from the cache \"" + name + "\" have failed. This"
                                + " process keeps trying; until then, others may serve old values. The reason: "
                                + why));
            }
        }
        return all(steps);
    }

    /** @param words makes a message of the cache's name and the reason */
    private static CompletableFuture<Runnable> outcome(
            Batch batch, CompletableFuture<Void> step, BiFunction<String, String, String> words) {
        List<Report> reports = batch.reports();
        return step.handle((nothing, failure) -> failure == null
                ? () -> {}
                : () -> {
                    batch.hasFailed = true;
                    RuntimeException told = explained(failure, batch.cache.name(), words);
                    reports.forEach(report -> report.tell(told, batch.cache.handle(null)));
                });
    }

    private static RuntimeException explained(
            Throwable failure, String cache, BiFunction<String, String, String> words) {
        Throwable wrapped = failure.getCause();
        Throwable cause = failure instanceof CompletionException && wrapped != null ? wrapped : failure;
        if (cause instanceof WhatnotException why && !(why instanceof ClientClosedException)) {
            WhatnotException told =
                    new WhatnotException(why.code(), why.outcome(), words.apply(cache, why.explanation()));
            told.initCause(why);
            return told;
        }
        return cause instanceof RuntimeException other ? other : new IllegalStateException(cause);
    }

    /** The result tells all failures, and throws the first exception of a handler. */
    static CompletableFuture<Runnable> all(Collection<CompletableFuture<Runnable>> steps) {
        return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
                .thenApply(nothing -> () -> {
                    RuntimeException first = null;
                    for (CompletableFuture<Runnable> step : steps) {
                        try {
                            step.join().run();
                        } catch (RuntimeException e) {
                            if (first == null) {
                                first = e;
                            } else if (!first.equals(e)) {
                                first.addSuppressed(e);
                            }
                        }
                    }
                    if (first != null) {
                        throw first;
                    }
                });
    }
}
