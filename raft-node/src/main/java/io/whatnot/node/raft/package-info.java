/**
 * What every kind of cluster needs of JRaft. {@link io.whatnot.node.raft.Replica} runs it, and {@link
 * io.whatnot.node.raft.LogStateMachine} passes what it has committed to the engine.
 *
 * <p>Who the members are is left to {@link io.whatnot.node.raft.ReplicaRules}, which the packages below {@code
 * node.members} implement.
 */
@NullMarked
@Internal
package io.whatnot.node.raft;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
