/**
 * The nodes' part in coherent caches; {@code caches.md}, beside {@code whatnot.proto}, has the protocol. The state machine has no commands
 * for caches: it sees leases and ephemeral elements. Every node finds their events in a {@link CacheHistory}, and the leader's
 * {@link CacheHub} passes them to readers and tells writers when that is done. It does not wait for
 * the commit: readers get {@link Notices} of the writes that the leader has proposed.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.cache;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
