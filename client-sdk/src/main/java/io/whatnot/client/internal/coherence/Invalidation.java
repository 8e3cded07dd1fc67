package io.whatnot.client.internal.coherence;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.Transaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keys that take effect together.
 *
 * @param keys those of at least one cache. All caches belong to one namespace of one client
 */
record Invalidation(Map<CacheState, CacheKeys> keys) {
    /** Together with the longest paths, so many fit into a transaction. */
    private static final int ITEMS_MAX = 50_000;

    /** The most that run without a thread that waits for them. */
    private static final int UNATTENDED_MAX = 1_000;

    /** Empties the caches whose keys don't fit. */
    Invalidation {
        if (keys.size() > 1) {
            keys = new LinkedHashMap<>(keys);
            int items = 0;
            for (Map.Entry<CacheState, CacheKeys> ofCache : keys.entrySet()) {
                if (items + ofCache.getValue().size() > ITEMS_MAX) {
                    ofCache.setValue(CacheKeys.ALL);
                }
                items += ofCache.getValue().size();
            }
        }
    }

    private CacheState first() {
        return keys.keySet().iterator().next();
    }

    CacheClient client() {
        return first().client;
    }

    String namespace() {
        return first().paths.namespace();
    }

    boolean fitsIntoOneCommand() {
        return keys.size() <= Transaction.OPERATIONS_MAX;
    }

    /** Drops the keys in this process, and then in all others. If that fails, the client repeats it. The future completes in an effect. */
    CompletableFuture<Void> run(String owner, Duration wait) {
        return client().context.lock().get(() -> {
            client().drop(keys, Map.of());
            return untilDone(() -> attempt(owner, wait));
        });
    }

    /** The same for a caller that does not wait. It fails at once if the client is cut off, or too many such calls are running. */
    CompletableFuture<Void> runUnattended(String owner, Duration wait) {
        CacheClient client = client();
        return client.context.lock().get(() -> {
            WhatnotException refusal = client.unattended < UNATTENDED_MAX
                    ? first().refusal()
                    : new WhatnotException(
                            ErrorCode.RESOURCE_EXHAUSTED,
                            Outcome.NOT_APPLIED,
                            "keys of " + this + " are invalidated only later, because " + UNATTENDED_MAX
                                    + " invalidations of this process are running, which is the limit; put many keys into one call");
            if (refusal != null) {
                client.drop(keys, Map.of());
                client.pending.add(this, refusal);
                return CompletableFuture.failedFuture(refusal);
            }
            client.unattended++;
            return client.requests.forUser(run(owner, wait)
                    .whenComplete((nothing, failure) -> client.context.lock().run(() -> client.unattended--)));
        });
    }

    /** Keeps the client registered during a step, and leaves the keys to {@link PendingInvalidations} if it fails. Requires the lock. */
    CompletableFuture<Void> untilDone(Supplier<CompletableFuture<Void>> step) {
        changeBegins();
        return Futures.attempt(step)
                .whenComplete((nothing, failure) -> client().context.lock().run(() -> {
                    if (failure != null) {
                        client().pending.add(this, Futures.causeOf(failure));
                    }
                    changeEnds();
                }));
    }

    void changeBegins() {
        keys.keySet().forEach(cache -> cache.registration.changeBegins());
    }

    void changeEnds() {
        keys.keySet().forEach(cache -> cache.registration.changeEnds());
    }

    /** Tries once to reach all readers. */
    CompletableFuture<Void> attempt(String owner, Duration wait) {
        return lockUnless(Broadcast.send(this, wait), owner, wait);
    }

    CompletableFuture<Void> lockUnless(CompletableFuture<Boolean> broadcast, String owner, Duration wait) {
        return broadcast.thenCompose(hasReachedAll ->
                hasReachedAll ? CompletableFuture.completedFuture(null) : StripeLock.invalidate(this, owner, wait));
    }

    @Override
    public String toString() {
        return first() + (keys.size() == 1 ? "" : " and " + (keys.size() - 1) + " more");
    }
}
