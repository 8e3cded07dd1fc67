/**
 * Leases and claims as users hold them: requests for them, running code under them, and their form as JDK locks and semaphores.
 *
 * <p>How long the session behind them lasts is known in {@code session}.
 */
@NullMarked
package io.whatnot.client.internal.lease;

import org.jspecify.annotations.NullMarked;
