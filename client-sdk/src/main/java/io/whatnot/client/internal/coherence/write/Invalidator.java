package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.CachePaths;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Drops keys whose data has changed, in this process and then in all others. If that fails, the client repeats it. */
public final class Invalidator {
    /** The most that run without a thread that waits for them. */
    private static final int UNATTENDED_MAX = 1_000;

    private final Writing client;
    private final Consumer<Map<CachePaths, CacheKeys>> dropHere;
    private final PendingInvalidations pending;
    private int unattended;

    /** It calls {@code dropHere} under the client lock. */
    public Invalidator(Writing client, Consumer<Map<CachePaths, CacheKeys>> dropHere) {
        this.client = client;
        this.dropHere = dropHere;
        this.pending = new PendingInvalidations(client);
    }

    /** For a thread that waits. The future completes where no user's code may run. Takes the lock. */
    public CompletableFuture<Void> run(Map<Registration, CacheKeys> keys, Duration wait) {
        Invalidation invalidation = new Invalidation(keys);
        return client.context.lock().get(() -> {
            drop(invalidation);
            keys.keySet().forEach(Registration::changeBegins);
            return Futures.attempt(() -> invalidation.send(client, wait))
                    .whenComplete((nothing, failure) -> client.context.lock().run(() -> {
                        if (failure != null) {
                            pending.add(invalidation, Futures.causeOf(failure));
                        }
                        keys.keySet().forEach(Registration::changeEnds);
                    }));
        });
    }

    /** The future is for the user. It fails at once if the client is cut off, or too many such calls are running. */
    public CompletableFuture<Void> runUnattended(Map<Registration, CacheKeys> keys, Duration wait) {
        Invalidation invalidation = new Invalidation(keys);
        return client.context.lock().get(() -> {
            WhatnotException refusal = unattended < UNATTENDED_MAX
                    ? client.refusal(keys.keySet().iterator().next().cache)
                    : new WhatnotException(
                            ErrorCode.RESOURCE_EXHAUSTED,
                            Outcome.NOT_APPLIED,
                            "keys of " + invalidation + " are invalidated only later, because " + UNATTENDED_MAX
                                    + " invalidations of this process are running, which is the limit; put many keys into one call");
            if (refusal != null) {
                drop(invalidation);
                pending.add(invalidation, refusal);
                return CompletableFuture.failedFuture(refusal);
            }
            unattended++;
            return client.requests.forUser(run(keys, wait)
                    .whenComplete((nothing, failure) -> client.context.lock().run(() -> unattended--)));
        });
    }

    private void drop(Invalidation invalidation) {
        Map<CachePaths, CacheKeys> keys = new HashMap<>();
        invalidation.keys().forEach((writer, its) -> keys.put(writer.cache, its));
        dropHere.accept(keys);
    }

    /** The client is closing. */
    public void stop() {
        pending.stop();
    }
}
