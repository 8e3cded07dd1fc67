/** The storage that every replica has: entries in memory, and the files of snapshots. */
@NullMarked
@Internal
package io.whatnot.node.raft.log;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
