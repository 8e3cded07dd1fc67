package io.whatnot.client.internal.coherence;

import io.whatnot.client.LeaseContext;
import io.whatnot.client.Outcome;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.ClientLock;
import io.whatnot.core.model.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one cache object. An invalidation that fails becomes a {@link Debt}, and a client that ends with one, or during a
 * change, leaves its {@link Registration} behind. Safe for any number of threads.
 *
 * <p>Null keys stand for all. An owner is that of the lease: a write inside another must have the same, or it may wait for the outer
 * one. A wait is for readers and other writers.
 */
public final class Writing {
    /** The most invalidations that run without a thread that waits for them. */
    private static final int UNATTENDED_MAX = 1_000;

    private final Site site;
    private final Place place;
    private final ClientLock lock;
    private final Consumer<Written> forget;
    private final AtomicInteger unattended = new AtomicInteger();

    /** @param forget outdates the entries of this cache object */
    Writing(Site site, Place place, Consumer<Written> forget) {
        this.site = site;
        this.place = place;
        this.lock = site.all.context.lock();
        this.forget = forget;
    }

    /** Begins a change of the data, which must be ended. Nothing is locked meanwhile. */
    public Announcement announce() {
        return lock.get(() -> {
            WhatnotException refusal = site.registration.refusal();
            CompletableFuture<Void> registered = site.registration.ensure();
            if (refusal != null) {
                return new Announcement(CompletableFuture.failedFuture(refusal));
            }
            return new Announcement(registered.isDone() ? registered : site.all.requests.forUser(registered));
        });
    }

    /** Whether the readers would drop the cache if this process died now. */
    public boolean isRegistered() {
        return lock.get(site.registration::holds);
    }

    /** Begins an update of some keys, at least one. */
    public Update update(@Nullable Collection<KeyHash> keys, String owner, Duration wait) {
        return new Update(written(keys), owner, wait);
    }

    /** Invalidates keys whose data has changed. If that fails, they are owed. */
    public CompletableFuture<Void> invalidate(@Nullable Collection<KeyHash> keys, String owner, Duration wait) {
        return invalidate(written(keys), owner, wait, null);
    }

    /** Like {@link #invalidate}, but owes the keys at once if the client is cut off, or too many of these calls are running. */
    public CompletableFuture<Void> invalidateOrOwe(@Nullable Collection<KeyHash> keys, String owner, Duration wait) {
        Written written = written(keys);
        WhatnotException refusal = unattended.incrementAndGet() <= UNATTENDED_MAX
                ? lock.<@Nullable WhatnotException>get(site.registration::refusal)
                : new WhatnotException(
                        ErrorCode.RESOURCE_EXHAUSTED,
                        Outcome.NOT_APPLIED,
                        UNATTENDED_MAX + " invalidations of " + place + " are running, which is the limit");
        return invalidate(written, owner, wait, refusal)
                .whenComplete((nothing, failure) -> unattended.decrementAndGet());
    }

    private Written written(@Nullable Collection<KeyHash> keys) {
        return keys == null || keys.contains(KeyHash.UNKNOWN)
                ? new Written.AllKeys()
                : new Written.Keys(keys, site::random);
    }

    private CompletableFuture<Void> invalidate(
            Written written, String owner, Duration wait, @Nullable WhatnotException refusal) {
        forget.accept(written);
        Announcement running =
                announce(); // it does not wait for the registration, because the data has changed already
        CompletableFuture<Void> told = refusal == null
                ? Write.invalidate(place, written, owner, wait)
                : CompletableFuture.failedFuture(refusal);
        return told.whenComplete((nothing, failure) -> {
            if (failure != null) {
                lock.run(() -> site.debt.add(written, Write.causeOf(failure)));
            }
            running.end();
        });
    }

    /** A change that has begun. */
    public final class Announcement {
        private final CompletableFuture<Void> known;
        private final AtomicBoolean hasEnded = new AtomicBoolean();

        /** Requires the lock. */
        private Announcement(CompletableFuture<Void> known) {
            this.known = known;
            site.changeBegins();
        }

        /** Completes when the client is registered as a writer. Has failed already if the client knows that it is cut off. */
        public CompletableFuture<Void> known() {
            return known;
        }

        /** Call it when the invalidation has begun, or nothing was changed. Does nothing a second time. */
        public void end() {
            if (!hasEnded.getAndSet(true)) {
                lock.run(site::changeEnds);
            }
        }
    }

    /** A change under the lease of its keys. Wait until it is {@link #ready}, change the data, and {@link #finish} it. */
    public final class Update {
        private final Written written;
        private final String owner;
        private final Duration wait;
        private final Announcement running = announce();
        private final CompletableFuture<LeaseContext> ready;

        private Update(Written written, String owner, Duration wait) {
            this.written = written;
            this.owner = owner;
            this.wait = wait;
            this.ready = Write.begin(place, written, owner, wait, () -> lock.get(site.registration::ensure));
            ready.whenComplete((lease, failure) -> {
                if (failure != null) {
                    running.end();
                }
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
         * Ends an update that is ready, also if the change has failed. If the lease was lost, readers may have loaded the old data
         * again, so this invalidates the keys once more. Fails if it can't; they are owed then.
         */
        public CompletableFuture<Void> finish() {
            LeaseContext lease = ready.join();
            boolean wasHeld = lease.isHeld();
            lease.releaseAsync(); // only readers have to wait for that
            CompletableFuture<Void> done =
                    wasHeld ? CompletableFuture.completedFuture(null) : invalidate(written, owner, wait, null);
            running.end();
            return done;
        }
    }
}
