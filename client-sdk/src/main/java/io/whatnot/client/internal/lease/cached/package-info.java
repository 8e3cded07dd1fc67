/**
 * Cached leases, which the client keeps after the application has closed them.
 *
 * <p>The cluster sees one long {@code CachedLease}. Each call of the application is a {@code CachedAcquire}, which may wait in a {@code
 * LocalQueue}, and gets a {@code LeaseUse}. {@code CachedLeaseGuard} checks the writes under those uses.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease.cached;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
