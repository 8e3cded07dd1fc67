/**
 * Events for watchers: the history that each node keeps, the open watches, and what is on its way to their clients.
 *
 * <p>Answers to requests, and pushes to sessions, belong in {@code ingress}.
 */
@NullMarked
package io.whatnot.core.engine.watch;

import org.jspecify.annotations.NullMarked;
