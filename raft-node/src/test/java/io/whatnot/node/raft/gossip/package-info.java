@NullMarked
package io.whatnot.node.raft.gossip;

import org.jspecify.annotations.NullMarked;
