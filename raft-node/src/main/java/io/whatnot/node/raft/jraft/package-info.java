/**
 * Adapters for JRaft, and workarounds for its limits. Nothing here knows where a node keeps its data.
 *
 * <h2>The log's loop</h2>
 *
 * <ul>
 *   <li><b>Connections.</b> A {@code Reception} takes each incoming connection through TLS and its first bytes on
 *       another loop. Then it moves those that carry entries to the log's loop. With up to four cores, it also moves
 *       the first 64 connections of clients, etcd's among them. Other clients have loops of their own, and their
 *       requests and answers change the thread once. The node's own connections for entries and forwarded commands are
 *       on the log's loop from the start, with their handshakes, which are few.
 *   <li><b>JRaft's queues.</b> JRaft has four queues with a thread each. {@code JRaftQueues} replaces each by a
 *       {@code LoopQueue}, whose events are tasks of the loop. This needs reflection, so it is done only for JRaft
 *       1.4.1. With another version the node logs a warning, and JRaft keeps its threads. It also keeps them with the
 *       log on disk.
 *   <li><b>Slow work</b> goes to a thread that may block, and keeps its place in the order. Snapshots, configurations,
 *       changes of the leader, a backlog of more than 64 entries or 128 KiB, and all events during a write of the
 *       metadata count as slow.
 * </ul>
 *
 * <h2>Elections</h2>
 *
 * <p>A follower checks its leader four times in an election time-out. JRaft checks only once, so it needs up to two
 * time-outs to notice a dead leader.
 */
@NullMarked
@Internal
package io.whatnot.node.raft.jraft;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
