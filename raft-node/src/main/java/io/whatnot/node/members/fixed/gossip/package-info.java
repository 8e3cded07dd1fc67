/** Discovery of nodes from a few seed addresses. Safety never depends on gossip being correct. */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.gossip;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
