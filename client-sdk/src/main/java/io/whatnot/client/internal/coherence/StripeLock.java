package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LossReason;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The slow way to reach readers, which needs no room for an element: an EXCLUSIVE lease on the keys' stripes recalls their leases.
 * Subscribers then find that lease in the leader's history, and drop these stripes.
 */
final class StripeLock {
    /** How often a write begins, if it loses its lease or its session each time before it is ready. */
    private static final int ATTEMPTS_MAX = 3;

    /** A session has room for only so many targets, so caches beyond a number are locked as a whole, and in several steps. */
    private static final int CACHES_BY_STRIPE_MAX = 64;

    private static final int CACHES_MAX = 1_000;

    private StripeLock() {}

    static CompletableFuture<Void> invalidate(Invalidation invalidation, String owner, Duration wait) {
        List<CacheState> inOrder = invalidation.keys().keySet().stream()
                .sorted(Comparator.comparing(cache -> cache.paths.root()))
                .toList();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < inOrder.size(); from += CACHES_MAX) {
            List<CacheState> some = inOrder.subList(from, Math.min(from + CACHES_MAX, inOrder.size()));
            done = done.thenCompose(before -> invalidate(invalidation, some, owner, wait));
        }
        return done;
    }

    /** Locks all caches before it releases any, so that none can load an old value from another. */
    private static CompletableFuture<Void> invalidate(
            Invalidation invalidation, List<CacheState> inOrder, String owner, Duration wait) {
        return repeatedIfLost(() -> {
            Queue<LeaseContext> held = new ConcurrentLinkedQueue<>();
            CompletableFuture<?> steps = CompletableFuture.completedFuture(null);
            for (CacheState cache : inOrder) {
                CacheKeys keys = Objects.requireNonNull(invalidation.keys().get(cache));
                List<Target> targets = targets(cache, inOrder.size() > CACHES_BY_STRIPE_MAX ? CacheKeys.ALL : keys);
                steps = steps.thenCompose(before -> acquire(cache, targets, owner, wait))
                        .thenAccept(held::add);
            }
            return steps.thenRun(() -> held.forEach(lease -> requireHeld(lease, invalidation)))
                    .whenComplete((nothing, failure) -> held.forEach(LeaseContext::releaseAsync));
        });
    }

    static List<Target> targets(CacheState cache, CacheKeys keys) {
        return targets(cache, CachePaths.STRIPES, keys, LeaseCommand.TARGETS_MAX);
    }

    /** The keys' stripes in a section, or the whole section if they are too many. */
    static List<Target> targets(CacheState cache, String section, CacheKeys keys, int targetsMax) {
        String path = cache.paths.resolve(section).toString();
        BitSet stripes = keys.stripes();
        return stripes.cardinality() > targetsMax
                ? List.of(Target.prefix(path))
                : stripes.stream()
                        .mapToObj(stripe -> Target.element(path + "/" + stripe))
                        .toList();
    }

    static CompletableFuture<LeaseContext> acquire(
            CacheState cache, List<Target> targets, String owner, Duration wait) {
        return cache.namespace
                .leaseAll(targets.toArray(Target[]::new))
                .owner(owner)
                .label(CachePaths.WRITER_LABEL)
                .waitTimeout(wait)
                .acquireAsync();
    }

    /** A reader that got its lease meanwhile may not have noticed the write. */
    static void requireHeld(LeaseContext lease, Invalidation of) {
        if (!lease.isHeld()) {
            throw new LeaseLostException(
                    LossReason.UNPROVEN, "a write of " + of + " lost its lease before it could begin; repeat it");
        }
    }

    static <T extends @Nullable Object> CompletableFuture<T> repeatedIfLost(Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> outcome = Futures.attempt(attempt);
        for (int number = 1; number < ATTEMPTS_MAX; number++) {
            outcome = outcome.exceptionallyCompose(
                    failure -> Futures.hasCode(failure, ErrorCode.LEASE_LOST, ErrorCode.SESSION_EXPIRED)
                            ? attempt.get()
                            : CompletableFuture.failedFuture(failure));
        }
        return outcome;
    }
}
