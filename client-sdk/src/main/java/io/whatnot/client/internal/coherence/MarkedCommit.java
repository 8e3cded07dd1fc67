package io.whatnot.client.internal.coherence;

import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.core.model.CacheKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A commit whose keys are hidden from all readers. Wait until it is {@link #ready}, commit, and {@link #release} it. If the outcome of
 * the commit is unknown, drop this object, and the keys stay hidden until their mark expires. Safe for any number of threads.
 */
public final class MarkedCommit {
    private final CacheState cache;
    private final CacheKeys keys;
    private final CompletableFuture<Void> ready;

    /** Null if it relies on shared marks. */
    private final OwnMarks.@Nullable Element own;

    /** Requires the client lock. */
    MarkedCommit(CacheState cache, CacheKeys keys, Collection<Long> groups) {
        this.cache = cache;
        this.keys = keys;
        WhatnotException refusal = cache.refusal();
        if (refusal != null) {
            this.own = null;
            this.ready = CompletableFuture.failedFuture(refusal);
            return;
        }
        this.own = cache.ownMarks.put(keys, CacheKeys.of(groups));
        this.ready = Mark.allReady(own != null ? List.of(own.mark) : cache.sharedMarks.cover(groups, Mark.WAIT));
    }

    /** Completes when no process serves or stores the keys. It does so where no user's code may run. If it fails, {@link #cancel}. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /**
     * Ends it after the commit. The future is complete unless a mark may have lapsed, in which case its items are invalidated. So are
     * the keys of a commit without its own mark, because no deletion proves that the shared marks were there.
     */
    public CompletableFuture<Void> release() {
        return cache.client.context.lock().get(() -> {
            boolean hasHeld = own != null && own.mark.hidesFor(Duration.ZERO);
            if (own != null) {
                own.delete(outcome -> {
                    if (hasHeld && outcome == OwnMarks.Deletion.MISSING) { // as after the deletion of a tree around it
                        cache.sharedMarks.forget();
                        invalidate(keys);
                    }
                });
            }
            return hasHeld ? CompletableFuture.completedFuture(null) : invalidate(keys);
        });
    }

    private CompletableFuture<Void> invalidate(CacheKeys items) {
        return new Invalidation(Map.of(cache, items)).runUnattended(Owners.FRESH, Mark.WAIT);
    }

    /** Ends it without a commit, also if it is not ready. */
    public void cancel() {
        if (own != null) {
            cache.client.context.lock().run(own::cancel);
        }
    }
}
