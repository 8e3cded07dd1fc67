package io.whatnot.hibernate.internal;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.whatnot.cache.internal.LoadQueue;
import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.Mark;
import io.whatnot.client.internal.coherence.WriteSet;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.hibernate.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** The part of one session factory in the coherent cache at {@code /hibernate}. For any thread; its writes block, and keep an interrupt. */
final class ClusterLink implements WaitLimit.Subject {
    private static final String PATH = "/hibernate";
    private static final Duration START_WAIT = Duration.ofSeconds(1);

    /** Each failed commit leaves its mark to the ttl. Beyond so many, transactions share the marks of whole groups. */
    private static final int MARKS_MAX = 200;

    final Coherence coherence;

    private final CacheOptions options;
    private final AtomicInteger slowSteps = new AtomicInteger();
    private final Cache<Mark, Boolean> unreleased = Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterWrite(Mark.TTL)
            .build();

    /** By group. Nobody releases them. */
    private final Map<Long, Mark> shared = new HashMap<>();

    /** Waits a little for the subscription, because a session that begins before it stores nothing. */
    ClusterLink(Namespace namespace, CacheOptions options, long entriesMax) {
        this.options = options;
        this.coherence = Coherence.of(namespace, PATH, entriesMax, options.readerTimeout, System::nanoTime);
        coherence.requireMarks();
        CountDownLatch started = new CountDownLatch(1);
        coherence.subscribe().thenRun(started::countDown);
        LoadQueue.await(started, START_WAIT);
    }

    @Override
    public String name() {
        return PATH;
    }

    @Override
    public AtomicInteger slowSteps() {
        return slowSteps;
    }

    /** Hides the changes from all processes. Returns what must run after their commit. */
    Runnable beforeCommit(Changes changes) {
        CacheKeys items = changes.items();
        unreleased.cleanUp();
        if (unreleased.estimatedSize() >= MARKS_MAX) {
            hideForAWhile(changes);
            return () -> awaitAfterCommit(invalidateAsync(items));
        }
        Mark mark = coherence.mark(items);
        try {
            await(
                    options.waitLimit.admit(this, mark.ready()),
                    "the transaction is refused before its commit, because other processes could keep old values in their second-level caches. Repeat it when this process has its cluster again");
        } catch (RuntimeException e) {
            mark.cancel();
            throw e;
        }
        unreleased.put(mark, true);
        return () -> {
            unreleased.invalidate(mark);
            awaitAfterCommit(mark.release());
        };
    }

    private void awaitAfterCommit(CompletableFuture<Void> step) {
        await(
                options.waitLimit.limit(List.of(this), step),
                "the transaction HAS COMMITTED, but other processes may serve old values from their second-level caches until this one reaches them. It keeps trying");
    }

    /** For changes whose commit nobody reports: hides their whole groups for at least half the ttl of a mark. */
    void hideForAWhile(Changes changes) {
        try {
            await(
                    options.waitLimit.limit(List.of(this), sharedMarks(changes.wholeGroups())),
                    "other processes could not be told of a write, so their second-level caches may serve old values if it takes effect. This process keeps trying");
        } catch (RuntimeException e) {
            invalidateAsync(changes.items());
            throw e;
        }
    }

    private synchronized CompletableFuture<Void> sharedMarks(List<Long> groups) {
        if (!groups.stream().allMatch(group -> lasts(shared.get(group)))) {
            shared.values().removeIf(mark -> !lasts(mark));
            Mark mark = coherence.mark(
                    CacheKeys.of(groups.stream().mapToLong(Long::longValue).toArray()));
            groups.forEach(group -> shared.put(group, mark));
        }
        return CompletableFuture.allOf(groups.stream()
                .map(group -> Objects.requireNonNull(shared.get(group)).ready())
                .toArray(CompletableFuture<?>[]::new));
    }

    private static boolean lasts(@Nullable Mark mark) {
        return mark != null
                && (!mark.ready().isDone() || (!mark.ready().isCompletedExceptionally() && mark.holdsFor(Mark.WAIT)));
    }

    /** For data that has changed already. */
    void invalidate(long... items) {
        await(
                options.waitLimit.limit(List.of(this), invalidateAsync(CacheKeys.of(items))),
                "an eviction from the second-level cache has not reached all processes. This one keeps trying");
    }

    CompletableFuture<Void> invalidateAsync(CacheKeys items) {
        return new WriteSet().add(coherence, items).invalidateUnattended(Owners.FRESH, Mark.WAIT);
    }

    private static void await(CompletableFuture<Void> step, String consequence) {
        try {
            Errors.awaitUninterruptibly(step);
        } catch (WhatnotException why) {
            throw new CacheException(consequence + ". The reason: " + why.explanation(), why);
        }
    }
}
