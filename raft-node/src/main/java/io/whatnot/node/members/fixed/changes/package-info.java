/**
 * Who the members are, where they are reached, and how voters and learners are added, removed and replaced.
 *
 * <p>Voters that lost their log, and the first start of a cluster, belong in {@code recovery}.
 *
 * <p>The endpoints of members are in each node's metadata, not in the log. They survive a loss of state there, and need
 * no feature level.
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
