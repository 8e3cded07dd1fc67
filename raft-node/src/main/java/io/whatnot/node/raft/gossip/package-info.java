/** How nodes find each other from a few addresses. Nothing that is safe only if gossip is right depends on it. */
@NullMarked
package io.whatnot.node.raft.gossip;

import org.jspecify.annotations.NullMarked;
