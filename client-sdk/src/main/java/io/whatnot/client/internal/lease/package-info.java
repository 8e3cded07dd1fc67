/**
 * Leases and claims: requesting them, running code under them, and using them as JDK locks and semaphores.
 *
 * <p>A call for a lease is a {@code LeaseAsk}. It gets a {@code ClientLease} from the cluster, by a {@code LeaseTicket}. If that
 * lease is cached, a {@code CachedLease} keeps it, and each call gets a {@code LeaseUse}.
 *
 * <p>A {@code BlockingAsk} adds what follows from the calling thread: its owner, its {@code ThreadLeases}, and its {@code
 * DatabaseTransaction}, which commits only while the leases are held.
 *
 * <p>The {@code session} package tracks how long their session lasts.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
