/**
 * Event delivery to watchers: each node's event history, the open watches and their outgoing replies.
 *
 * <p>Answers to requests, and pushes to sessions, belong in {@code ingress}.
 *
 * <h2>The way of an event</h2>
 *
 * <ol>
 *   <li>The state machine returns the events of an entry. The apply thread puts them into {@code EventQueue}. It takes
 *       the next two steps itself if there are only a few events and watches; otherwise the hub's thread does.
 *   <li>{@code WatchHub} stores each event in the {@code EventHistory} of its namespace.
 *   <li>{@code WatchIndex} finds the matching watches, in groups with the same {@code Selection}. {@code Delivery} gives each
 *       connection's {@code WatchSink} one shared message, with the ids of its watches.
 *   <li>A watch without credit, room or budget moves to its connection's {@code Lane}. {@code WatchCatchUp} serves the lanes in turn
 *       from the history, or ends a watch with COMPACTED.
 *   <li>In the client, {@code WatchStream} finds a node for each watch, and another one after a failure.
 *       {@code ClientSubscription} keeps the {@code Position} of a watch, collects whole revisions, and gives credit.
 *   <li>{@code ListenerSubscription} posts each revision to a {@code Mailbox}, which calls the listener. The listeners
 *       of subtree caches and multiplexers have the same mailbox.
 * </ol>
 */
@NullMarked
@Internal
package io.whatnot.core.engine.watch;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
