/**
 * The components around a node's state machine, independent of the log implementation.
 * {@link io.whatnot.core.engine.Engine} connects them. This package also has their shared types: the log interface,
 * answers, counters and the heap budget.
 *
 * <p>A request passes through {@code ingress} and, on the leader, {@code leader}, into the {@link io.whatnot.core.engine.ReplicatedLog}.
 * Every node applies the entry. The answer goes back by {@code ingress}, and events go out by {@code watch}. Reads are answered
 * by {@code read}.
 *
 * <p>The sub-packages may use each other in this direction only: {@code ingress} and {@code watch} use {@code read}, and
 * {@code ingress} and {@code read} use {@code leader}. None of them uses {@link io.whatnot.core.engine.Engine}.
 *
 * <p>No component depends on a transport or a consensus protocol, or has its own clock, so a simulation can run them
 * all on one thread.
 */
@NullMarked
@Internal
package io.whatnot.core.engine;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
