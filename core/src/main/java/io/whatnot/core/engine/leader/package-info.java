/**
 * The leader's tasks: batching requests into log entries, keeping cluster time, proposing an entry when a deadline has
 * passed, and limiting memory use. This package also prepares a new leader to serve clients.
 *
 * <p>This package does not depend on client streams.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.leader;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
