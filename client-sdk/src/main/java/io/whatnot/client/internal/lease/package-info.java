/**
 * Ordinary leases and claims. The {@code session} package tracks how long their session lasts.
 *
 * <p>To follow a plain acquire and release, read these files:
 *
 * <ol>
 *   <li>{@code request.ClientLeaseRequest} has the methods that the application calls.
 *   <li>{@link io.whatnot.client.internal.lease.PendingAcquire} is one call, until it has a lease or an error.
 *   <li>{@link io.whatnot.client.internal.lease.LeaseTicket} is one request of that call to the cluster.
 *   <li>{@link io.whatnot.client.internal.lease.HeldLease} is what the application holds and closes.
 *   <li>{@link io.whatnot.client.internal.lease.ClientLease} knows how long the lease is valid, and sends its release.
 * </ol>
 *
 * <p>This package does not know its subpackages. {@code cached} plugs in as a {@code LeaseCache}, and {@code transaction} as a {@code
 * HeldLease.Usage}. Above them, {@code request} implements the API, and {@code jdk} adapts that to locks and semaphores.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
