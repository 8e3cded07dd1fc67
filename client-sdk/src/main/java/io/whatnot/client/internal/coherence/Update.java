package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.client.internal.lease.Releases;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A change under a lease. Wait until it is {@link #ready}, change the data, and {@link #finish} it.
 *
 * <p>The lease excludes other updates of its stripes, and subscribers store nothing of those while it is held. Its SHARED targets
 * exclude writers with a {@link StripeLock}. If a cache has readers that don't subscribe, the update takes such a lock instead.
 */
public final class Update {
    private final CacheState cache;
    private final CacheKeys keys;
    private final Invalidation invalidation;
    private final ClientLock lock;
    private final String owner;
    private final Duration wait;
    private final CompletableFuture<LeaseContext> ready = new CompletableFuture<>();
    private volatile boolean hasStripeLock;

    Update(CacheState cache, CacheKeys keys, String owner, Duration wait) {
        this.cache = cache;
        this.keys = keys;
        this.invalidation = new Invalidation(Map.of(cache, keys));
        this.lock = cache.client.context.lock();
        this.owner = owner;
        this.wait = wait;
        lock.run(invalidation::changeBegins);
        StripeLock.repeatedIfLost(this::begin).whenComplete((lease, failure) -> {
            if (failure != null) {
                lock.run(invalidation::changeEnds);
                ready.completeExceptionally(Futures.causeOf(failure));
            } else if (!ready.complete(lease)) {
                lease.releaseAsync();
                lock.run(invalidation::changeEnds);
            }
        });
    }

    private CompletableFuture<LeaseContext> begin() {
        hasStripeLock = false;
        List<Target> targets =
                new ArrayList<>(StripeLock.targets(cache, CachePaths.UPDATES, keys, LeaseCommand.TARGETS_MAX - 1));
        StripeLock.targets(cache, CachePaths.STRIPES, keys, LeaseCommand.TARGETS_MAX - targets.size())
                .forEach(target -> targets.add(target.shared()));
        return under(
                targets,
                lease -> Broadcast.send(invalidation, wait)
                        .thenCompose(hasReachedAll -> hasReachedAll
                                ? confirm(lease)
                                : lease.releaseAsync().thenCompose(released -> lockStripes())));
    }

    private CompletableFuture<LeaseContext> lockStripes() {
        hasStripeLock = true;
        return under(StripeLock.targets(cache, keys), this::confirm);
    }

    /** Releases the lease if the steps fail. */
    private CompletableFuture<LeaseContext> under(
            List<Target> targets, Function<LeaseContext, CompletableFuture<LeaseContext>> steps) {
        CompletableFuture<LeaseContext> granted = StripeLock.acquire(cache, targets, owner, wait);
        ready.whenComplete((lease, failure) -> granted.cancel(false));
        return granted.thenCompose(steps).whenComplete((lease, failure) -> {
            if (failure != null) {
                granted.thenAccept(LeaseContext::releaseAsync);
            }
        });
    }

    private CompletableFuture<LeaseContext> confirm(LeaseContext lease) {
        return lock.get(cache.registration::ensure).thenApply(registered -> {
            StripeLock.requireHeld(lease, invalidation);
            return lease;
        });
    }

    /**
     * Completes when no process serves the keys, and none will serve a value that it has loaded so far. If it fails, the update
     * holds nothing. To give up, cancel it; if it has completed already, finish it.
     */
    public CompletableFuture<LeaseContext> ready() {
        return ready;
    }

    /**
     * Ends an update that is ready, also if the change has failed. If the lease was lost, readers may have loaded the old data again,
     * so this invalidates the keys once more. Fails if it can't rule that out; the client keeps trying then.
     */
    public CompletableFuture<Void> finish() {
        LeaseContext lease = ready.join();
        return lock.get(() -> {
            boolean wasHeld = lease.isHeld();
            CompletableFuture<Long> released = Releases.withRevision(lease);
            CompletableFuture<Void> done;
            if (!wasHeld) {
                done = invalidation.run(owner, wait);
            } else if (hasStripeLock) {
                done = CompletableFuture.completedFuture(null);
            } else {
                done = invalidation.untilDone(() -> invalidation.lockUnless(
                        released.thenCompose(revision -> revision == 0
                                ? Broadcast.send(invalidation, wait)
                                : Broadcast.await(invalidation, lease.id().session(), revision, wait)),
                        owner,
                        wait));
            }
            invalidation.changeEnds();
            return done;
        });
    }
}
