/**
 * Messages between nodes over gRPC: JRaft's own and ours. Nodes listen only where they are told to, and Java or Hessian never
 * deserialize bytes from the network.
 *
 * <p>What a message means to the node that receives it does not belong here.
 */
@NullMarked
package io.whatnot.node.raft.transport;

import org.jspecify.annotations.NullMarked;
