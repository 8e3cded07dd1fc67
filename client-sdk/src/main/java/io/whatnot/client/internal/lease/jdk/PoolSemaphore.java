package io.whatnot.client.internal.lease.jdk;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.Outcome;
import io.whatnot.client.SemaphoreClaim;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.base.Owners;
import io.whatnot.client.internal.lease.HeldLease;
import io.whatnot.client.internal.lease.jdk.Holdings.Place;
import io.whatnot.client.internal.lease.jdk.WaitTime.Attempt;
import io.whatnot.client.internal.lease.request.ClientLeaseRequest;
import io.whatnot.client.internal.lease.request.ClientPool;
import io.whatnot.client.internal.lease.transaction.CallingThread;
import io.whatnot.client.internal.session.Requests;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.PoolCommand;
import io.whatnot.core.model.Result;
import io.whatnot.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A semaphore backed by a pool. Permits that are acquired together form one claim with its own owner. */
public final class PoolSemaphore implements ClusterSemaphore {
    /** How long the creation of the pool may take beyond a wait time, so that a very short wait can succeed. */
    private static final long CREATION_MARGIN_MILLIS = 500;

    private static final long TRUSTED_NANOS = TimeUnit.MILLISECONDS.toNanos(PoolCommand.IDLE_MILLIS / 2);

    private final Requests requests;
    private final Scheduler clock;
    private final Holdings holdings;
    private final Place place;
    private final ClientPool pool;
    private final OptionalLong size;

    /** Until when the pool is assumed to exist. After that a claim could go to a prefix pool above it. */
    private volatile long existsUntilNanos;

    /** @param size the slots of the pool that the first use creates; empty if the pool is created elsewhere */
    public PoolSemaphore(Requests requests, Holdings holdings, String namespace, ClientPool pool, OptionalLong size) {
        this.requests = requests;
        this.clock = requests.context().scheduler();
        this.holdings = holdings;
        this.place = new Place(namespace, pool.path());
        this.pool = pool;
        this.size = size;
        this.existsUntilNanos = clock.nanoTime();
        if (size.isPresent()) {
            var _ = creation(false); // validates the size
        }
    }

    @Override
    public void acquire(int permits) throws InterruptedException {
        claimInterruptibly(permits, WaitTime.byDefault(clock, false));
    }

    @Override
    public boolean tryAcquire(int permits, Duration atMost) throws InterruptedException {
        return claimInterruptibly(permits, new WaitTime(clock, TimeUnit.NANOSECONDS.convert(atMost)));
    }

    private boolean claimInterruptibly(int permits, WaitTime wait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return claim(permits, wait, Errors::await, () ->
                (SemaphoreClaim) ask(permits, wait).acquire(CallingThread.Form.PERMIT));
    }

    @Override
    public void acquireUninterruptibly(int permits) {
        claimUninterruptibly(permits, WaitTime.byDefault(clock, false));
    }

    /** Ignores interrupts, like the JDK's semaphores. */
    @Override
    public boolean tryAcquire() {
        return claimUninterruptibly(1, new WaitTime(clock, 0));
    }

    private boolean claimUninterruptibly(int permits, WaitTime wait) {
        return claim(permits, wait, Errors::awaitUninterruptibly, () ->
                (SemaphoreClaim) ask(permits, wait).acquireUninterruptibly(CallingThread.Form.PERMIT));
    }

    private ClientLeaseRequest ask(int permits, WaitTime wait) {
        return pool.claim(permits).lease().owner(Owners.FRESH).waitTimeout(wait.next());
    }

    private <E extends Exception> boolean claim(
            int permits, WaitTime wait, Await<E> await, Attempt<SemaphoreClaim, E> acquire) throws E {
        if (checked(permits) == 0) {
            return true;
        }
        Optional<SemaphoreClaim> granted = wait.repeat(() -> withPool(wait, await, acquire));
        granted.ifPresent(claim -> holdings.permits.compute(place, (same, present) -> {
            Permits held = present == null ? new Permits() : present;
            held.add(claim);
            return held;
        }));
        return granted.isPresent();
    }

    /** Creates the pool before its first use, after a pause, and when the cluster has lost it. */
    private <T, E extends Exception> T withPool(WaitTime wait, Await<E> await, Attempt<T, E> use) throws E {
        while (true) {
            try {
                if (size.isPresent() && clock.nanoTime() - existsUntilNanos >= 0) {
                    create(wait, await);
                }
                return use.run();
            } catch (WhatnotException e) {
                if (size.isEmpty() || e.code() != ErrorCode.NO_SUCH_POOL) {
                    throw e;
                }
                existsUntilNanos = clock.nanoTime();
            }
        }
    }

    private <E extends Exception> void create(WaitTime wait, Await<E> await) throws E {
        boolean isTemporary = requests.mayHaveLevel(FeatureLevel.SIXTEENTH);
        long until = clock.nanoTime() + (isTemporary ? TRUSTED_NANOS : Long.MAX_VALUE / 2);
        try {
            await.on(send(creation(isTemporary), wait.next()));
        } catch (WhatnotException e) {
            if (isTemporary && e.code() == ErrorCode.UNSUPPORTED && !requests.mayHaveLevel(FeatureLevel.SIXTEENTH)) {
                create(wait, await);
                return;
            }
            if (e.code() != ErrorCode.POOL_EXISTS) {
                throw e;
            }
        }
        existsUntilNanos = until;
    }

    private PoolCommand creation(boolean isTemporary) {
        return new PoolCommand.Create(
                place.namespace(), pool.path(), size.orElseThrow(), false, false, 0, false, isTemporary);
    }

    /** Sends a command that fails when the wait time is over. Without a wait time, the request time-out applies. */
    private CompletableFuture<?> send(PoolCommand command, Duration wait) {
        CompletableFuture<?> answer = requests.command(Owners.ofThread(), command, Result.Done.class);
        if (!wait.isZero()) {
            Scheduler.Timer timer = clock.schedule(
                    wait.toMillis() + CREATION_MARGIN_MILLIS,
                    () -> answer.completeExceptionally(new WhatnotException(
                            ErrorCode.TIMEOUT, Outcome.UNKNOWN, "could not create the " + pool + " in time")));
            answer.whenComplete((done, failure) -> timer.cancel());
        }
        return answer;
    }

    @Override
    public void release(int permits) {
        List<SemaphoreClaim> ended = checked(permits) == 0 ? List.of() : take(permits);
        List<SemaphoreClaim> lost =
                ended.stream().filter(claim -> !claim.isHeld()).toList();
        ended.forEach(SemaphoreClaim::close);
        if (!lost.isEmpty()) {
            throw ((HeldLease) lost.get(0))
                    .lostException("permits of the " + pool
                            + " were lost before they were released: other clients may have had them at the same time");
        }
    }

    private List<SemaphoreClaim> take(int permits) {
        List<SemaphoreClaim> taken = new ArrayList<>();
        holdings.permits.compute(place, (same, present) -> {
            long count = present == null ? 0 : present.count();
            if (present == null || permits > count) {
                throw new IllegalStateException(
                        "can't release " + permits + " permits of the " + pool + ": this client has only " + count);
            }
            taken.addAll(present.take(permits));
            return present.count() == 0 ? null : present;
        });
        return taken;
    }

    private static int checked(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("permits is " + permits + ", but must not be negative");
        }
        return permits;
    }

    @Override
    public long availablePermits() throws InterruptedException {
        Result.PoolView view = withPool(
                new WaitTime(clock, 0),
                Errors::await,
                () -> pool.describe()
                        .pool()
                        .orElseThrow(() -> new WhatnotException(
                                ErrorCode.NO_SUCH_POOL, Outcome.NOT_APPLIED, "there is no pool for " + pool.path())));
        return Math.max(0, view.size() - view.used());
    }

    @Override
    public String toString() {
        return "semaphore of the " + pool;
    }

    /** Waits for an answer, with or without regard to interrupts. */
    private interface Await<E extends Exception> {
        void on(CompletableFuture<?> answer) throws E;
    }
}
