/**
 * The engine's log over JRaft. Only this package and those below it know JRaft and RocksDB.
 *
 * <p>{@link io.whatnot.node.raft.RaftLog} puts the parts together, and {@link io.whatnot.node.raft.LogStateMachine} passes what JRaft has committed to
 * the engine. What several parts share is here too.
 *
 * <p>The sub-packages may use each other in this direction only: {@code recovery}, {@code membership}, {@code transport}, {@code log}.
 * None of them uses {@link io.whatnot.node.raft.RaftLog}.
 */
@NullMarked
@Internal
package io.whatnot.node.raft;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
