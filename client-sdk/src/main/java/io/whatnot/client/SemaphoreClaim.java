package io.whatnot.client;

import io.whatnot.core.model.AbsolutePath;

/**
 * Granted slots of a semaphore pool. They are held until they are released or lost. A claim is a lease: {@link #isHeld} is
 * equally safe, a lost claim never comes back, and the client reclaims it after a loss of the cluster's memory.
 */
public interface SemaphoreClaim extends LeaseContext {
    /** The number of slots. */
    long slots();

    /** The path of the pool. */
    AbsolutePath pool();
}
