/**
 * The implementation of the client API. Not for users; anything here may change.
 *
 * <p>This package is the facade: it builds a client, and turns the API's methods into commands and queries. Below it,
 * {@code lease} uses {@code session}, which uses {@code connection}; {@code watch} uses only {@code connection}. A layer
 * reports upward through one listener interface, and does not know the layer above. {@code ArchitectureTest} has the
 * whole order.
 *
 * <p>{@link io.whatnot.client.internal.base.ClientLock} guards the state of all these layers, and runs the effects of
 * their changes in order.
 *
 * <p>Everything with a life cycle has an enum of states. Commands and watches share one {@code ClusterView}. It chooses
 * nodes, and decides when the whole cluster refuses the client, or is another cluster.
 *
 * <h2>Decisions</h2>
 *
 * <ul>
 *   <li><b>A client has no thread of its own for its state.</b> The thread that releases the lock runs the effects. A
 *       thread of its own would add a wake-up to every request and every answer.
 *   <li><b>A manager with a node in its own process is a client like any other.</b> It follows the leader, and survives a
 *       failure of the local node. Only an elastic instance skips the socket to its own node. It stays there while that node
 *       commits entries on arrival and keeps up, because it then gets its answers a round trip sooner.
 *   <li><b>Opening a session creates a revision</b>, which becomes the session's id. So ids are unique over epochs,
 *       without a second counter.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.client.internal;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
