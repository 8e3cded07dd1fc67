/** The small types that all packages of the log share. */
@NullMarked
@Internal
package io.whatnot.node.raft.base;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
