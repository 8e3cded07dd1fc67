/**
 * A cluster of nodes with data folders, which keep their names across restarts. {@link
 * io.whatnot.node.members.fixed.RaftLog} is the log of such a node.
 *
 * <p>{@code folder} has what a node stores, {@code recovery} founds a cluster and deals with lost state, {@code
 * changes} adds and removes members, and {@code gossip} discovers them.
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
