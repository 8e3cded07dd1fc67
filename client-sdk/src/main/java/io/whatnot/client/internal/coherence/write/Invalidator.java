package io.whatnot.client.internal.coherence.write;

import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Futures;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drops keys whose data has changed, in this process and then in all others. If that fails, the client repeats it. */
public final class Invalidator {
    /** The most that run without a thread that waits for them. */
    private static final int UNATTENDED_MAX = 1_000;

    private final Writing client;
    private final Consumer<Map<Registration, CacheKeys>> dropHere;
    private final PendingInvalidations pending;
    private int unattended;

    /** It calls {@code dropHere} under the client lock. */
    public Invalidator(Writing client, Consumer<Map<Registration, CacheKeys>> dropHere) {
        this.client = client;
        this.dropHere = dropHere;
        this.pending = new PendingInvalidations(client);
    }

    /** See {@link WriteSet} for the future. Takes the lock. */
    CompletableFuture<Void> run(Map<Registration, CacheKeys> keys, Duration wait, boolean isAttended) {
        Invalidation invalidation = new Invalidation(keys);
        return client.context.lock().get(() -> {
            dropHere.accept(invalidation.keys);
            WhatnotException refusal = isAttended ? null : refusalOf(invalidation);
            if (refusal != null) {
                pending.add(invalidation.keys, refusal);
                return CompletableFuture.failedFuture(refusal);
            }
            unattended += isAttended ? 0 : 1;
            invalidation.keys.keySet().forEach(Registration::changeBegins);
            CompletableFuture<Void> done = Futures.attempt(() -> invalidation.send(client, wait))
                    .whenComplete((nothing, failure) -> client.context.lock().run(() -> {
                        if (failure != null) {
                            pending.add(invalidation.keys, Futures.causeOf(failure));
                        }
                        invalidation.keys.keySet().forEach(Registration::changeEnds);
                        unattended -= isAttended ? 0 : 1;
                    }));
            return isAttended ? done : client.requests.forUser(done);
        });
    }

    private @Nullable WhatnotException refusalOf(Invalidation invalidation) {
        return unattended < UNATTENDED_MAX
                ? client.refusal(invalidation.caches().get(0))
                : new WhatnotException(
                        ErrorCode.RESOURCE_EXHAUSTED,
                        Outcome.NOT_APPLIED,
                        "keys of " + invalidation + " are invalidated only later, because " + UNATTENDED_MAX
                                + " invalidations of this process are running, which is the limit; put many keys into one call");
    }

    /** The client is closing. */
    public void stop() {
        pending.stop();
    }
}
