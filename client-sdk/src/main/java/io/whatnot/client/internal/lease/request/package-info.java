/**
 * The requests of the public API for leases and claims, and the forms that run a function under a lease.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.lease.request;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
