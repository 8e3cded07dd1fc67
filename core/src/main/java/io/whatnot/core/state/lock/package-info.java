/**
 * Locks: leases, waiting requests, their conflicts, and the order of grants.
 *
 * <p>The lock tree is separate from the element tree, so an unregistered path can be locked. A lock node exists exactly
 * as long as there is a lock or waiting request at or below it.
 *
 * <p>Semaphore pools are here too. A claim on a pool is a lease and waits like one. A pool of size 1 is exclusive like
 * a lock.
 */
@NullMarked
@Internal
package io.whatnot.core.state.lock;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
