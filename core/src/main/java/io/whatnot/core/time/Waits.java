package io.whatnot.core.time;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits that must not end early. */
public final class Waits {
    private Waits() {}

    /** Returns whether the latch has opened in time. An interrupt does not end the wait, and stays set. */
    public static boolean uninterruptibly(CountDownLatch latch, Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return latch.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
