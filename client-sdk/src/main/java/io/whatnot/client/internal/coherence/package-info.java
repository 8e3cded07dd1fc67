/**
 * The protocol of a coherent cache, without its storage. Nothing here blocks, or has a thread or a clock of its own.
 *
 * <p>{@code caches.md}, beside {@code whatnot.proto}, has the rules and their reasons. For each path, a {@link CacheClient} joins a reader
 * and a writer, whose packages don't know each other. Each cache object of the application has a {@link Coherence}.
 */
@NullMarked
@Internal
package io.whatnot.client.internal.coherence;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
