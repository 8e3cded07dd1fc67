/**
 * Carries JRaft's and Whatnot's messages between nodes over gRPC. Nodes listen only on configured addresses, and never
 * use Java or Hessian deserialization on bytes from the network.
 *
 * <p>The logic that handles a message does not belong here.
 */
@NullMarked
@Internal
package io.whatnot.node.raft.transport;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
