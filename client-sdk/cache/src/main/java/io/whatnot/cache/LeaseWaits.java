package io.whatnot.cache;

import io.whatnot.client.ClientClosedException;
import io.whatnot.client.internal.coherence.Coherence;
import io.whatnot.client.internal.coherence.KeyHash;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets reads wait for the lease of their stripe while that is promising, and reports why it is not. */
final class LeaseWaits implements Coherence.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(CoherentCache.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String cache;
    private final long waitNanos;
    private final AtomicLong terms = new AtomicLong();
    private final AtomicLong droppedStripes = new AtomicLong();
    private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);
    /** The count of terms before the latest wait in vain. Until it grows, reads don't wait: an outage would cost a wait a stripe. */
    private volatile long termsAtTimeOut = -1;

    LeaseWaits(Settings settings) {
        this.cache = settings.path + " in " + settings.namespace.name();
        this.waitNanos = settings.readWait.toNanos();
    }

    /** Asks for the lease if it is missing. Waits only until that request is as old as the limit. Keeps an interrupt. */
    void await(Coherence coherence, KeyHash key) {
        if (coherence.covers(key)) {
            return;
        }
        long termsBefore = terms.get();
        Coherence.Attempt attempt = coherence.cover(key);
        long leftNanos = waitNanos - (System.nanoTime() - attempt.startNanos());
        if (termsBefore == termsAtTimeOut || leftNanos <= 0) {
            return;
        }
        try {
            attempt.done().get(leftNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            termsAtTimeOut = termsBefore;
        }
    }

    @Override
    public void termBegan(boolean droppedStripe) {
        terms.incrementAndGet();
        if (droppedStripe) {
            droppedStripes.incrementAndGet();
        }
    }

    @Override
    public void failed(Throwable why) {
        long now = System.nanoTime();
        long warned = warnedNanos.get();
        if (!(why instanceof ClientClosedException)
                && now - warned >= WARNING_NANOS
                && warnedNanos.compareAndSet(warned, now)) {
            LOG.warn("the cache {} stays correct, but calls its loader more often: {}", cache, why.getMessage());
        }
    }

    long droppedStripes() {
        return droppedStripes.get();
    }
}
