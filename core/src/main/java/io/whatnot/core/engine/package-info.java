/**
 * What surrounds the state machine on a node, whatever the log. {@link io.whatnot.core.engine.Engine} puts the parts together.
 * This package also has what several of them share: the log as a port, answers, counters, the heap's budget.
 *
 * <p>A request passes through {@code ingress} and, on the leader, {@code leader}, into the {@link io.whatnot.core.engine.ReplicatedLog}.
 * Every node applies the entry. The answer goes back by {@code ingress}, and events go out by {@code watch}. Reads are answered
 * by {@code read}.
 *
 * <p>The sub-packages may use each other in this direction only: {@code ingress} and {@code watch} use {@code read}, and
 * {@code ingress} and {@code read} use {@code leader}. None of them uses {@link io.whatnot.core.engine.Engine}.
 *
 * <p>No part knows a transport, a consensus protocol or a clock of its own, so a simulation can run them all on one thread.
 */
@NullMarked
package io.whatnot.core.engine;

import org.jspecify.annotations.NullMarked;
