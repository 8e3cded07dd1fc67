@NullMarked
package io.whatnot.node.members.fixed.gossip;

import org.jspecify.annotations.NullMarked;
