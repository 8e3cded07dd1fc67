package io.whatnot.hibernate.internal.cluster;

import io.whatnot.cache.internal.LoadQueue;
import io.whatnot.cache.internal.WaitLimit;
import io.whatnot.client.Namespace;
import io.whatnot.client.WhatnotException;
import io.whatnot.client.internal.base.Errors;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.write.Mark;
import io.whatnot.client.internal.coherence.write.MarkedCommit;
import io.whatnot.client.internal.coherence.write.WriteSet;
import io.whatnot.client.internal.lease.transaction.DatabaseTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;

/** The part of one session factory in the coherent cache at {@code /hibernate}. For any thread; its writes block, and keep an interrupt. */
public final class ClusterLink implements WaitLimit.Subject {
    public static final String PATH = "/hibernate";
    private static final Duration START_WAIT = Duration.ofSeconds(1);

    private static final String REFUSED =
            "the transaction is refused before its commit, because other processes could keep old values in their second-level caches. Repeat it when this process has its cluster again";
    private static final String UNTOLD =
            "other processes could not be told of a write, so their second-level caches may serve old values if it takes effect. This process keeps trying";

    public final Coherence coherence;

    private final Supplier<WaitLimit> waitLimit;
    private final AtomicInteger slowSteps = new AtomicInteger();

    /** Waits a little for the subscription, because a session that begins before it stores nothing. */
    public ClusterLink(Namespace namespace, Duration readerTimeout, Supplier<WaitLimit> waitLimit, long entriesMax) {
        this.waitLimit = waitLimit;
        this.coherence = Coherence.of(namespace, PATH, entriesMax, readerTimeout, System::nanoTime);
        CountDownLatch started = new CountDownLatch(1);
        coherence.subscribe().thenRun(started::countDown);
        LoadQueue.await(started, START_WAIT);
    }

    @Override
    public String name() {
        return PATH;
    }

    @Override
    public AtomicInteger slowSteps() {
        return slowSteps;
    }

    /** Hides the changes from all processes. Returns what must run after their commit. */
    public Runnable beforeCommit(Changes changes) {
        awaitStart(changes, REFUSED);
        MarkedCommit commit = MarkedCommit.begin(coherence.writer, changes.items(), changes.wholeGroups());
        try {
            await(waitLimit.get().admit(this, commit.ready()), REFUSED);
            DatabaseTransaction.checkCurrentAgain();
        } catch (RuntimeException e) {
            commit.cancel();
            throw e;
        }
        return () -> awaitAfterCommit(commit.release());
    }

    /** The time of a mark counts from its request, so a plain invalidation waits for the cluster in its place. */
    private void awaitStart(Changes changes, String consequence) {
        if (coherence.writer.awaitsStart()) {
            await(waitLimit.get().admit(this, invalidateLater(changes)), consequence);
        }
    }

    private void awaitAfterCommit(CompletableFuture<Void> step) {
        await(
                waitLimit.get().limit(List.of(this), step),
                "the transaction HAS COMMITTED, but other processes may serve old values from their second-level caches until this one reaches them. It keeps trying");
    }

    /**
     * For changes whose commit nobody reports: hides their whole groups until half the ttl of a mark after the writer has ended.
     *
     * @param goesOn the same object for all writes of a session. Any thread may ask it, and it must not block
     */
    public void hideWhile(Changes changes, BooleanSupplier goesOn) {
        awaitStart(changes, UNTOLD);
        CompletableFuture<Void> hidden = coherence.writer.hideWhile(changes.wholeGroups(), goesOn);
        try {
            await(waitLimit.get().limit(List.of(this), hidden), UNTOLD);
        } catch (RuntimeException e) {
            invalidateLater(changes);
            throw e;
        }
    }

    /** For changes that have failed, but may still be committed. It does not wait. */
    public void hideUnknown(Changes changes) {
        coherence.writer.hideUnknown(changes.items());
    }

    /** Empties the cache in all processes, and waits a little for that. */
    public void invalidateAtStart() {
        Changes all = new Changes();
        all.addGroup(Hashes.EVERYTHING);
        CountDownLatch done = new CountDownLatch(1);
        invalidateLater(all).whenComplete((nothing, failure) -> done.countDown());
        LoadQueue.await(done, START_WAIT);
    }

    /** For data that has changed already. */
    public void invalidate(Changes changes) {
        await(
                waitLimit.get().limit(List.of(this), invalidateLater(changes)),
                "an eviction from the second-level cache has not reached all processes. This one keeps trying");
    }

    /** The same without waiting. */
    public CompletableFuture<Void> invalidateLater(Changes changes) {
        return new WriteSet().add(coherence.writer, changes.items()).invalidateUnattended(Mark.WAIT);
    }

    private static void await(CompletableFuture<Void> step, String consequence) {
        try {
            Errors.awaitUninterruptibly(step);
        } catch (WhatnotException why) {
            throw new CacheException(consequence + ". The reason: " + why.explanation(), why);
        }
    }
}
