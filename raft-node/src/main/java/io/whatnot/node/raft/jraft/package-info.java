/** Adapters for JRaft, and workarounds for its limits. Nothing here knows where a node keeps its data. */
@NullMarked
@Internal
package io.whatnot.node.raft.jraft;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
