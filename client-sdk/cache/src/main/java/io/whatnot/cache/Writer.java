package io.whatnot.cache;

import io.whatnot.cache.CoherentCache.LeasedAction;
import io.whatnot.client.LeaseContext;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.coherence.Write;
import io.whatnot.core.model.ErrorCode;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes the calling thread through one write. */
final class Writer {
    private final Caller caller = Caller.current();
    /**
     * Not the thread, because its other leases would take part in the cache's waits. A write inside an update has that update's
     * owner, so it does not wait for it, and the cluster sees their deadlocks.
     */
    private final String owner = caller.writer() != null
            ? caller.writer()
            : "cache-" + Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final Object cache;
    private final Function<String, Write> begin;

    /**
     * @param cache its name in messages
     * @param begin begins the write for an owner
     */
    Writer(Object cache, Function<String, Write> begin) {
        this.cache = cache;
        this.begin = begin;
    }

    void invalidate() {
        Errors.awaitUninterruptibly(begin.apply(owner).invalidate());
    }

    <T extends @Nullable Object, E extends Exception> T update(LeasedAction<T, E> action)
            throws E, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Write write = begin.apply(owner);
        LeaseContext lease = Errors.awaitOrClose(write.ready(), LeaseContext::releaseAsync);
        try (Running running = new Running(write)) { // so a failure to finish does not hide that of the action
            return running.run(action, lease);
        }
    }

    private final class Running implements AutoCloseable {
        private final Write write;

        Running(Write write) {
            this.write = write;
        }

        <T extends @Nullable Object, E extends Exception> T run(LeasedAction<T, E> action, LeaseContext lease)
                throws E {
            new Caller(owner, caller.isLoading()).enter();
            return action.run(lease);
        }

        @Override
        public void close() {
            caller.enter();
            try {
                Errors.awaitUninterruptibly(write.finish());
            } catch (WhatnotException why) {
                WhatnotException failure = new WhatnotException(
                        ErrorCode.LEASE_LOST,
                        Outcome.UNKNOWN,
                        "an update of " + cache
                                + " has run, but lost its lease, so other processes may serve the old value until"
                                + " you call invalidate. The cache's own attempt failed: " + why.explanation());
                failure.initCause(why);
                throw failure;
            }
        }
    }
}
