/**
 * Leases as a {@code Lock} or {@code ReadWriteLock}, and claims as a semaphore like that of the JDK.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease.jdk;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
