package io.whatnot.client.internal.coherence;

import io.whatnot.client.WhatnotException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A change of the data that has begun. Until it ends, the client stays registered as a writer. */
public final class Announcement {
    private final CacheState cache;
    private final CompletableFuture<Void> known;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /** Requires the client lock. */
    Announcement(CacheState cache) {
        this.cache = cache;
        WhatnotException refusal = cache.refusal();
        cache.registration.changeBegins();
        CompletableFuture<Void> registered = cache.registration.ensure();
        if (refusal != null) {
            this.known = CompletableFuture.failedFuture(refusal);
        } else {
            this.known = registered.isDone() ? registered : cache.client.requests.forUser(registered);
        }
    }

    /** Completes when the client is registered as a writer. Has failed already if the client knows that it is cut off. */
    public CompletableFuture<Void> known() {
        return known;
    }

    /** Call it when the invalidation has begun, or nothing was changed. Does nothing a second time. */
    public void end() {
        if (!hasEnded.getAndSet(true)) {
            cache.client.context.lock().run(cache.registration::changeEnds);
        }
    }
}
