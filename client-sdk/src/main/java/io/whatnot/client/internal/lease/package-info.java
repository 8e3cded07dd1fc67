/**
 * Leases and claims: requesting them, running code under them, and using them as JDK locks and semaphores.
 *
 * <p>The {@code session} package tracks how long their session lasts.
 */
@NullMarked
package io.whatnot.client.internal.lease;

import org.jspecify.annotations.NullMarked;
