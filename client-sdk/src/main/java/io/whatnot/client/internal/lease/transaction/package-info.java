/**
 * Ties leases to the thread that takes them, and to the database transactions of that thread.
 *
 * <p>{@code CallingThread} surrounds a blocking request. It makes the lease a {@code TakenLease}, which is one of the {@code
 * ThreadLeases}. A {@code DatabaseTransaction} delays the release of such leases, and commits only while they are held.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease.transaction;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
