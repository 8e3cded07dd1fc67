/**
 * What only the leader does: it batches requests into log entries, keeps the cluster's clock, proposes an entry when a deadline has
 * passed, and limits the memory in use. What must happen before a new leader may serve is here too.
 *
 * <p>Nothing here knows the streams of clients.
 */
@NullMarked
package io.whatnot.core.engine.leader;

import org.jspecify.annotations.NullMarked;
