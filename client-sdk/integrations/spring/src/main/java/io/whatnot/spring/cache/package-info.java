/**
 * The adapter between Spring's cache abstraction and {@code io.whatnot.cache.internal}. {@link CacheHandle} is what Spring sees of a
 * cache, {@link CacheCalls} sees annotated methods begin and end, and {@link SpringTransactions} does so for transactions.
 */
@NullMarked
@Internal
package io.whatnot.spring.cache;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
