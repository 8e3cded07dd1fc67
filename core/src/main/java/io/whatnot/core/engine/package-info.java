/**
 * The parts of a node around its state machine. {@link io.whatnot.core.engine.Engine} connects them.
 *
 * <p>A request passes through {@code ingress} and, on the leader, {@code leader}, into the log. Every node applies the
 * entry. The answer goes back by {@code ingress}, and events go out by {@code watch} and {@code keys}. Reads are
 * answered by {@code read}.
 *
 * <p>No part depends on a transport or a consensus protocol, or has its own clock, so a simulation can run them all on
 * one thread.
 */
@NullMarked
@Internal
package io.whatnot.core.engine;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
