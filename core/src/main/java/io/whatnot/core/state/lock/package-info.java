/**
 * Locks: leases, waiting requests, their conflicts, and the order of grants.
 *
 * <p>Locks are separate from the element tree, so an unregistered path can be locked. {@code Holders} and {@code Queues}
 * keep the held and the wanted targets in trees by path, and {@code Holdings} keeps the held ones by owner. So a conflict
 * is found in O(depth) looks, however many locks there are.
 *
 * <p>After a change, {@code Grants} goes through the queues that it has freed. What does not fit into the entry waits in the
 * {@code Backlog}. Deadlocks and overtaking need a search of the wait-for graph. A command searches within its {@code
 * SearchBudget}, and the leader's {@code CycleSearch} finds the rest.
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
