/**
 * Event delivery to watchers: each node's event history, the open watches and their outgoing replies.
 *
 * <p>Answers to requests, and pushes to sessions, belong in {@code ingress}.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.watch;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
