package io.whatnot.compare.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * What a worker does under a lock: it checks that it is alone. That takes some nanoseconds, in which a second holder would rarely
 * appear. So the first holders, which belong to the warm-up, can stay for a millisecond.
 */
final class CriticalSection implements Runnable {
    private final String path;
    private final AtomicBoolean occupied = new AtomicBoolean();
    private int slowHolders;

    CriticalSection(String path, int slowHolders) {
        this.path = path;
        this.slowHolders = slowHolders;
    }

    @Override
    public void run() {
        if (!occupied.compareAndSet(false, true)) {
            throw new IllegalStateException("Two workers hold the lock " + path + " at the same time.");
        }
        if (slowHolders > 0) {
            slowHolders--;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        occupied.setRelease(false);
    }
}
