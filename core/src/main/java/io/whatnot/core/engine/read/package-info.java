/**
 * Answers to queries on any node: waiting until the node's state is new enough, and keeping an old state for later pages.
 *
 * <p>Nothing here changes the state or knows the streams of clients.
 *
 * <h2>The way of a linearizable read</h2>
 *
 * <ol>
 *   <li>{@code ControlHub} passes the reads of a frame to {@code Reader}, which requests one read index for all of
 *       them.
 *   <li>The leader confirms that it still leads: it sends a heartbeat to each follower, and waits for a majority. A
 *       follower answers on the event loop, unless the answer may need the disk ({@code Replica.isQuick}). It can still
 *       wait there for JRaft's lock, if the node starts to save a vote in the same moment.
 *       With up to three voters, a follower that asks in the leader's term is that majority, and no heartbeat is sent.
 *   <li>The read index also covers the entries that the leader has let followers commit on arrival.
 *   <li>When the node has applied the log up to the read index, a read thread answers from the published state.
 * </ol>
 *
 * <p>Each result and push passes {@code Disclosure}, which leaves out what the user may not read.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.read;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
