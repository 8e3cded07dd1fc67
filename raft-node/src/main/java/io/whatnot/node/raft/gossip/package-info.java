/** Discovery of nodes from a few seed addresses. Safety never depends on gossip being correct. */
@NullMarked
package io.whatnot.node.raft.gossip;

import org.jspecify.annotations.NullMarked;
