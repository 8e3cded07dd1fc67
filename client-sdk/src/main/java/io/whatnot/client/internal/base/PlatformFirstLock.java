package io.whatnot.client.internal.base;

import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A reentrant lock at which a platform thread never waits behind a virtual thread.
 *
 * <p>The JDK's locks wake only the first waiter. If that is a virtual thread, it needs a carrier, which a busy
 * application may not have for many seconds. All threads behind it wait that long, although the lock is free. So here
 * virtual threads stay out of the lock's queue. They queue among themselves, and only their first one competes for the
 * lock. Each unlock wakes it in addition to the first platform thread.
 *
 * <p>The holder must not block, because a virtual thread would lose its carrier.
 */
final class PlatformFirstLock {
    private final ReentrantLock lock = new ReentrantLock();
    private final ReentrantLock turnOfVirtualThreads = new ReentrantLock();
    private volatile @Nullable Thread competing;

    void lock() {
        if (!Thread.currentThread().isVirtual()) {
            lock.lock();
        } else if (!lock.tryLock()) {
            compete();
        }
    }

    private void compete() {
        boolean isInterrupted = false;
        turnOfVirtualThreads.lock();
        try {
            competing = Thread.currentThread();
            while (!lock.tryLock()) {
                LockSupport.park(this);
                isInterrupted |= Thread.interrupted();
            }
            competing = null;
        } finally {
            turnOfVirtualThreads.unlock();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    void unlock() {
        lock.unlock();
        Thread next = competing;
        if (next != null && !lock.isLocked()) { // otherwise its holder wakes that thread
            LockSupport.unpark(next);
        }
    }

    boolean isHeldByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }
}
