/**
 * Leases and claims: requesting them, running code under them, and using them as JDK locks and semaphores.
 *
 * <p>The {@code session} package tracks how long their session lasts.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
