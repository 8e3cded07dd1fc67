/**
 * What a node remembers: log entries in memory or on disk, snapshots, and the metadata that are always on disk. Whether a
 * restart has lost any of it is decided here.
 *
 * <p>Nothing here talks to other nodes. What a node does about a loss belongs in {@code recovery}.
 */
@NullMarked
package io.whatnot.node.raft.log;

import org.jspecify.annotations.NullMarked;
