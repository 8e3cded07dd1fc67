/**
 * A node's storage: log entries in memory or on disk, snapshots, and metadata, which is always on disk. This package
 * decides whether a restart has lost state.
 *
 * <p>It never contacts other nodes. The handling of lost state belongs in {@code recovery}.
 */
@NullMarked
@Internal
package io.whatnot.node.raft.log;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
