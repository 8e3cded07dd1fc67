/**
 * Locks: leases, waiting requests, their conflicts, and the order of grants.
 *
 * <p>The lock tree is separate from the element tree, so an unregistered path can be locked. A lock node exists exactly
 * as long as there is a lock or waiting request at or below it.
 *
 * <p>Semaphore pools are here too. A claim on a pool is a lease and waits like one. A pool of size 1 is exclusive like
 * a lock.
 *
 * <h2>Decisions</h2>
 *
 * <ul>
 *   <li><b>Waiting requests alone never cause a deadlock.</b> A request does not wait behind an earlier request that
 *       waits for its owner. So the cluster follows only held locks, and need not search after releases or cancels.
 *   <li><b>A waiting owner adopts its cached leases, and does not just name them.</b> A list in the request would be
 *       wrong as soon as a use ends, and every search would have to know it. The price is that the lease is no longer
 *       cached.
 *   <li><b>The position in the queue counts targets</b>, so an earlier request can count several times. An exact count
 *       would take time proportional to the queue's length.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.core.state.lock;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
