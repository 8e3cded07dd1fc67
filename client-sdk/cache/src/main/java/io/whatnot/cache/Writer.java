package io.whatnot.cache;

import io.whatnot.cache.CoherentCache.LeasedAction;
import io.whatnot.cache.internal.UnknownOutcome;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.write.Update;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.core.model.CacheKeys;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Takes the calling thread through one write. */
final class Writer {
    private final Caller caller = Caller.current();
    /**
     * Not the thread, because its other leases would take part in the cache's waits. An update inside another has that update's
     * owner, so it does not wait for it, and the cluster sees their deadlocks.
     */
    private final String owner = caller.writer() != null
            ? caller.writer()
            : "cache-" + Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final Duration wait;

    Writer(Duration wait) {
        this.wait = wait;
    }

    void invalidate(WriteSet writes) {
        Errors.awaitUninterruptibly(writes.invalidate(wait));
    }

    /** A copy, so that a caller who cancels it stops nothing. */
    CompletableFuture<Void> invalidateAsync(WriteSet writes) {
        return writes.invalidateUnattended(wait).copy();
    }

    <T extends @Nullable Object, E extends Exception> T update(
            Coherence cache, CacheKeys keys, LeasedAction<T, E> action) throws E, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Update write = new Update(cache.writer, keys, owner, wait);
        LeaseContext lease = Errors.awaitOrClose(write.ready(), _ -> write.finish(true));
        try (Running running = new Running(cache, write)) { // so a failure to finish does not hide that of the action
            return running.run(action, lease);
        }
    }

    private final class Running implements AutoCloseable {
        private final Coherence cache;
        private final Update write;
        private boolean isKnown = true;

        Running(Coherence cache, Update write) {
            this.cache = cache;
            this.write = write;
        }

        <T extends @Nullable Object, E extends Exception> T run(LeasedAction<T, E> action, LeaseContext lease)
                throws E {
            new Caller(owner, caller.isLoading()).enter();
            try {
                return action.run(lease);
            } catch (Exception | Error failure) {
                isKnown = !UnknownOutcome.isIn(failure);
                throw failure;
            }
        }

        @Override
        public void close() {
            caller.enter();
            try {
                Errors.awaitUninterruptibly(write.finish(isKnown));
            } catch (WhatnotException why) {
                WhatnotException failure = new WhatnotException(
                        ErrorCode.LEASE_LOST,
                        Outcome.UNKNOWN,
                        "an update of " + cache
                                + " has run, but lost its lease or its cluster, so other processes may serve the old value until"
                                + " the key is invalidated. This process keeps trying while its client is open; to wait for it, call invalidate. Its first attempt failed: "
                                + why.explanation());
                failure.initCause(why);
                throw failure;
            }
        }
    }
}
