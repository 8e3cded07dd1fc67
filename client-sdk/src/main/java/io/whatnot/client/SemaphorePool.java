package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Revision;

/**
 * The semaphore pool of a path. The pool need not exist, or may be at a path above. Creating this object sends no request.
 *
 * <p>A pool has a number of slots, and a claim takes some of them. Claims are granted in the order of their arrival, so small
 * claims do not starve a large one. The cluster refuses changes of a pool with LOCKED while another owner holds a lock there. If
 * the pool serves everything below its path, this applies to locks below it too.
 */
public interface SemaphorePool {
    /** The path. */
    AbsolutePath path();

    /**
     * The same pool, for changes under this lease: STALE_TOKEN if the lease has ended or does not cover the path. If the pool
     * serves everything below its path, the lease must cover that too. Claims ignore the lease.
     */
    SemaphorePool under(LeaseContext lease);

    /**
     * Creates a pool with this number of slots.
     *
     * @throws WhatnotException POOL_EXISTS if there is a pool, unless you use {@link PoolOption#PURGE}
     */
    Revision create(long size, PoolOption... options) throws InterruptedException;

    /**
     * Changes the size of the pool. Existing claims stay. While they have more slots than the new size, no claim is granted.
     *
     * @throws WhatnotException NO_SUCH_POOL if there is no pool at this path
     */
    Revision resize(long size) throws InterruptedException;

    /**
     * Removes the pool. Its claims end, and waiting claims fail.
     *
     * @throws WhatnotException NO_SUCH_POOL if there is no pool at this path
     */
    Revision remove() throws InterruptedException;

    /** The pool that serves this path, linearizably: its size, its claims, and the waiting claims. */
    Result.Pool describe() throws InterruptedException;

    /** A request for slots of the pool that serves this path. Set its options, and call {@code acquire}, for example. */
    ClaimRequest claim(long slots);
}
