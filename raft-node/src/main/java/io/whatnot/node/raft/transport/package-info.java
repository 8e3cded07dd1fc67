/**
 * Carries JRaft's and Whatnot's messages between nodes over gRPC. Nodes listen only on configured addresses, and never
 * use Java or Hessian deserialization on bytes from the network.
 *
 * <p>The logic that handles a message does not belong here.
 *
 * <h2>Reasons</h2>
 *
 * <p>JRaft's own transport binds to all interfaces, configures TLS for the whole JVM, and deserializes bytes from
 * unknown senders. Ours costs a little more processor time. It also adds the conditional votes of nodes that have lost
 * their state, without a change of JRaft.
 *
 * <p>Heartbeats and votes have their own connection and threads. Under load they would otherwise wait behind entries
 * and snapshots, and a healthy leader would lose its leadership.
 */
@NullMarked
@Internal
package io.whatnot.node.raft.transport;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
