package io.whatnot.cache.internal;

import io.whatnot.cache.CoherentCache;
import io.whatnot.cache.InvalidationBatch;
import io.whatnot.cache.KeyGroup;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The evictions that wait for the end of a transaction or a call. Each cache among them is {@linkplain CoherentCache#announceChange
 * announced} until they are sent. Nothing here blocks: a step returns a future that never fails, whose result tells the failures to
 * the application. So the caller chooses the thread of the application's handler. A null key stands for all.
 */
public final class Evictions {
    /** For each cache. Beyond it, the cache is cleared. */
    public static final int KEYS_MAX = 1_000;

    /** Those of one cache. */
    private static final class Batch {
        final TransactionalCache<?> cache;
        final CoherentCache.Change change;
        final Thread thread = Thread.currentThread();
        final Map<Object, Consumer<RuntimeException>> keys = new LinkedHashMap<>();

        /** Then any key may be among them. */
        boolean hasGroup;

        /** Null unless the cache is cleared. */
        @Nullable
        Consumer<RuntimeException> all;

        /** For a failure before any key is known. */
        Consumer<RuntimeException> expected = failure -> {};

        /** The handler has had a failure, so nobody waits for the evictions. */
        volatile boolean hasFailed;

        Batch(TransactionalCache<?> cache) {
            this.cache = cache;
            this.change = cache.entries().announceChange();
        }

        boolean isEmpty() {
            return all == null && keys.isEmpty();
        }

        void addTo(InvalidationBatch together) {
            if (all != null) {
                together.all(cache.entries());
            } else {
                together.keys(cache.entries(), keys.keySet());
            }
        }

        List<Consumer<RuntimeException>> reports() {
            return all != null ? List.of(all) : keys.isEmpty() ? List.of(expected) : List.copyOf(keys.values());
        }
    }

    private final Map<TransactionalCache<?>, Batch> batches = new LinkedHashMap<>();

    /** Announces that evictions of the cache will be added. */
    public synchronized void expect(TransactionalCache<?> cache, Consumer<RuntimeException> report) {
        batches.computeIfAbsent(cache, Batch::new).expected = report;
    }

    public synchronized void add(TransactionalCache<?> cache, @Nullable Object key, Consumer<RuntimeException> report) {
        Batch batch = batches.computeIfAbsent(cache, Batch::new);
        if (key != null && batch.all == null) {
            batch.keys.put(key, report);
            batch.hasGroup |= key instanceof KeyGroup;
        }
        if (key == null || batch.keys.size() > KEYS_MAX) {
            batch.all = report;
            batch.keys.clear();
        }
    }

    synchronized boolean isEmpty() {
        return batches.isEmpty();
    }

    synchronized boolean has(TransactionalCache<?> cache, Object key) {
        Batch batch = batches.get(cache);
        return batch != null && (batch.all != null || batch.hasGroup || batch.keys.containsKey(TenantKey.plain(key)));
    }

    /** Leaves them to a transaction. */
    public void moveTo(Evictions other) {
        for (Batch batch : takeAll()) {
            batch.keys.forEach((key, report) -> other.add(batch.cache, key, report));
            if (batch.all != null) {
                other.add(batch.cache, null, batch.all);
            }
            batch.change.close();
        }
    }

    /** Their change has an {@link UnknownOutcome}, so evicting once is not enough. Call it before they are sent. */
    public synchronized void hide() {
        for (Batch batch : batches.values()) {
            try {
                if (!batch.isEmpty()) {
                    batch.cache.adapted().hide(batch.all != null ? null : batch.keys.keySet());
                }
            } catch (RuntimeException ofKeyText) {
                batch.cache.adapted().hide(null);
            }
        }
    }

    /** Forgets them. */
    public void drop() {
        takeAll().forEach(batch -> batch.change.close());
    }

    private synchronized List<Batch> takeAll() {
        List<Batch> all = List.copyOf(batches.values());
        batches.clear();
        return all;
    }

    /** Finds out whether the change may be committed: the readers must learn of it even if this process dies. */
    public synchronized CompletableFuture<Runnable> check() {
        List<CompletableFuture<Runnable>> steps = new ArrayList<>();
        for (Batch batch : batches.values()) {
            if (!batch.hasFailed) {
                try (CoherentCache.Change now = batch.cache.entries().announceChange()) {
                    steps.add(outcome(
                            batch,
                            batch.cache.waitLimit().admit(batch.cache, now.known()),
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
     * Sends them as one step, and forgets them.
     *
     * @param after what has happened before, as in "the transaction has committed"
     */
    public CompletableFuture<Runnable> send(String after) {
        List<CompletableFuture<Runnable>> steps = new ArrayList<>();
        BiFunction<String, String, String> words =
                (name, why) -> after + ", but its evictions from the cache \"" + name + "\" have failed. This"
                        + " process keeps trying; until then, others may serve old values. The reason: " + why;
        List<Batch> taken = takeAll();
        // Another thread may have announced them, and they must not count as invalidations without an announcement.
        List<CoherentCache.Change> announced = taken.stream()
                .filter(batch -> !batch.thread.equals(Thread.currentThread()))
                .map(batch -> batch.cache.entries().announceChange())
                .toList();
        InvalidationBatch together = new InvalidationBatch();
        for (Batch batch : taken) {
            try {
                batch.addTo(together);
            } catch (RuntimeException ofKeyText) {
                together.all(batch.cache.entries());
                steps.add(outcome(batch, CompletableFuture.failedFuture(ofKeyText), words));
            }
        }
        CompletableFuture<Void> sent = together.invalidateAsync();
        announced.forEach(CoherentCache.Change::close);
        taken.forEach(batch -> batch.change.close());
        List<Batch> awaited = taken.stream()
                .filter(batch -> !batch.hasFailed && !batch.isEmpty())
                .toList();
        if (!awaited.isEmpty()) {
            CompletableFuture<Void> limited = awaited.get(0)
                    .cache
                    .waitLimit()
                    .limit(
                            awaited.stream()
                                    .<WaitLimit.Subject>map(batch -> batch.cache)
                                    .toList(),
                            sent);
            awaited.forEach(batch -> steps.add(outcome(batch, limited, words)));
        }
        return all(steps);
    }

    /** @param words makes a message of the cache's name and the reason */
    private static CompletableFuture<Runnable> outcome(
            Batch batch, CompletableFuture<Void> step, BiFunction<String, String, String> words) {
        List<Consumer<RuntimeException>> reports = batch.reports();
        return step.handle((nothing, failure) -> failure == null
                ? () -> {}
                : () -> {
                    batch.hasFailed = true;
                    RuntimeException told = explained(failure, batch.cache.name(), words);
                    reports.forEach(report -> report.accept(told));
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
    public static CompletableFuture<Runnable> all(Collection<CompletableFuture<Runnable>> steps) {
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
