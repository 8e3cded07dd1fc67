/**
 * The engine's log over JRaft. Only this package and those below it know JRaft and RocksDB.
 *
 * <p>{@link io.whatnot.node.raft.Replica} runs JRaft, and {@link io.whatnot.node.raft.LogStateMachine} passes what JRaft has committed to
 * the engine. {@link io.whatnot.node.raft.RaftLog} is the log of a node with a data folder, and the package {@code elastic} has the log of
 * a node without one.
 *
 * <p>The sub-packages may use each other in this direction only: {@code recovery}, {@code membership}, {@code jraft}, {@code transport},
 * {@code log}. None of them uses {@link io.whatnot.node.raft.RaftLog}.
 */
@NullMarked
@Internal
package io.whatnot.node.raft;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
