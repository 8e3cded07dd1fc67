/** A cache in each process that serves no stale values: see {@link io.whatnot.cache.CoherentCache}. */
@NullMarked
@PublicApi
package io.whatnot.cache;

import io.whatnot.core.annotation.PublicApi;
import org.jspecify.annotations.NullMarked;
