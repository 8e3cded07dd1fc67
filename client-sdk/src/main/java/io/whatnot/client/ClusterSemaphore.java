package io.whatnot.client;

import java.time.Duration;

/**
 * A semaphore pool with the methods of {@code java.util.concurrent.Semaphore}. Permits have no owner: any thread may release
 * permits that another thread has acquired. Safe for use by many threads.
 *
 * <p>There are some differences:
 * <ul>
 * <li>The semaphore is always fair, also for {@code tryAcquire}.
 * <li>All processes together have as many permits as the pool has slots. A client can't release more permits of a path than it
 * has acquired.
 * <li>Permits that were acquired together return to the pool together, when all of them have been released.
 * <li>There is no deadlock detection, because any thread may release permits. If you acquire more permits than there are, and no
 * thread releases any, you wait until the time-out.
 * <li>Permits that are released inside a transaction of Spring return to the pool when that has ended; meanwhile it can acquire the
 * same number again. There, {@code acquire} throws {@link LockTimeoutException} after the {@linkplain LeaseRequest#waitTimeout default
 * wait}.
 * <li>Permits can be <b>lost</b>, when the session ends, or an operator ends the claim. Other clients may then get them, and
 * {@link #release} throws an exception. If your code must know this earlier, use {@link SemaphorePool#claim}.
 * </ul>
 *
 * <p>All methods throw {@link WhatnotException} if the cluster refuses the request, with NO_SUCH_POOL if there is no pool and
 * CLAIM_TOO_LARGE if it has fewer slots, or if it can't be reached for the request time-out. If the session ends during a wait,
 * the thread queues again in the next session. Acquiring or releasing 0 permits does nothing.
 */
public interface ClusterSemaphore {
    /** Acquires a permit, and waits for it. */
    default void acquire() throws InterruptedException {
        acquire(1);
    }

    /** Acquires this number of permits, all together, and waits for them. */
    void acquire(int permits) throws InterruptedException;

    /**
     * Acquires permits like {@link #acquire(int)}, but continues to wait if interrupted. The thread's interrupt status is then
     * set on return.
     */
    void acquireUninterruptibly(int permits);

    /** Acquires a permit if one is free and no other request waits. */
    default boolean tryAcquire() throws InterruptedException {
        return tryAcquire(1, Duration.ZERO);
    }

    /**
     * Acquires this number of permits, all together, within this time. Returns false when the time is over, even if the cluster
     * has not answered. With a time of zero or less, it waits only for the cluster's answer.
     */
    boolean tryAcquire(int permits, Duration atMost) throws InterruptedException;

    /** Releases a permit. */
    default void release() {
        release(1);
    }

    /**
     * Releases this number of permits.
     *
     * @throws IllegalStateException if this client has fewer permits; none is released then
     * @throws LeaseLostException if some of them were lost before; all are released
     */
    void release(int permits);

    /** The number of free permits, linearizably; 0 if more are in use than the pool has. */
    long availablePermits() throws InterruptedException;
}
