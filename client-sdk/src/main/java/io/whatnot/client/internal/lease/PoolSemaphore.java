package io.whatnot.client.internal;

import io.whatnot.client.ClusterSemaphore;
import io.whatnot.client.LeaseLostException;
import io.whatnot.client.LockTimeoutException;
import io.whatnot.client.LossReason;
import io.whatnot.client.Outcome;
import io.whatnot.client.SemaphoreClaim;
import io.whatnot.client.WhatnotException;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;

/** Claims on a pool as permits of a semaphore: what is acquired together is one claim, with an owner of its own. */
final class PoolSemaphore implements ClusterSemaphore {
    private static final Duration LONGEST = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MAX);

    private final ClientPool pool;
    private final String name;
    /** What this client has acquired, by the name of the semaphore: all objects for one path are the same semaphore. */
    private final ConcurrentMap<String, Permits> acquired;

    PoolSemaphore(ClientPool pool, String name, ConcurrentMap<String, Permits> acquired) {
        this.pool = pool;
        this.name = name;
        this.acquired = acquired;
    }

    private ClientClaimRequest request(int permits, Duration atMost) {
        return pool.claim(permits).owner(Owners.FRESH).waitTimeout(atMost);
    }

    private void add(SemaphoreClaim claim) {
        acquired.compute(name, (same, present) -> {
            Permits permits = present == null ? new Permits() : present;
            permits.add(claim);
            return permits;
        });
    }

    @Override
    public void acquire(int permits) throws InterruptedException {
        while (!tryAcquire(permits, LONGEST)) {
            // a day is the longest wait there is
        }
    }

    @Override
    public void acquireUninterruptibly(int permits) {
        while (true) {
            try {
                add(request(permits, LONGEST).acquireUninterruptibly());
                return;
            } catch (LockTimeoutException e) {
                // a day is the longest wait there is
            }
        }
    }

    /** Takes no notice of interrupts, as the JDK's semaphores do. */
    @Override
    public boolean tryAcquire() {
        try {
            add(request(1, Duration.ZERO).acquireUninterruptibly());
            return true;
        } catch (LockTimeoutException e) {
            return false;
        }
    }

    @Override
    public boolean tryAcquire(int permits, Duration atMost) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            add(request(permits, atMost).acquire());
            return true;
        } catch (LockTimeoutException e) {
            return false;
        }
    }

    @Override
    public void release(int permits) {
        List<SemaphoreClaim> ended = take(permits);
        List<SemaphoreClaim> lost =
                ended.stream().filter(claim -> !claim.isHeld()).toList();
        ended.forEach(SemaphoreClaim::close);
        if (!lost.isEmpty()) {
            throw new LeaseLostException(
                    lost.get(0).lost().getNow(LossReason.UNPROVEN),
                    "permits of the " + pool
                            + " were lost before they were released: others may have had them meanwhile");
        }
    }

    private List<SemaphoreClaim> take(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("permits is " + permits + ", but must be at least 1");
        }
        List<SemaphoreClaim> taken = new ArrayList<>();
        acquired.compute(name, (same, present) -> {
            long count = present == null ? 0 : present.count();
            if (present == null || permits > count) {
                throw new IllegalStateException("can't release " + permits + " permits of the " + pool + ": " + count
                        + " are acquired by this client");
            }
            taken.addAll(present.take(permits));
            return present.count() == 0 ? null : present;
        });
        return taken;
    }

    @Override
    public long availablePermits() throws InterruptedException {
        Result.PoolView view = pool.describe()
                .pool()
                .orElseThrow(() -> new WhatnotException(
                        ErrorCode.NO_SUCH_POOL, Outcome.NOT_APPLIED, "no pool serves " + pool.path()));
        return Math.max(0, view.size() - view.used());
    }

    @Override
    public String toString() {
        return "semaphore of the " + pool;
    }
}
