/**
 * What an adapter for a framework needs to use coherent caches in database transactions. It gives each transaction a {@link
 * CacheTransaction}, which keeps its loaded values and its {@link Evictions} until the end.
 */
@NullMarked
@Internal
package io.whatnot.cache.internal;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
