/**
 * Who the members are, where they are reached, and how voters and learners are added, removed and replaced.
 *
 * <p>Voters that lost their log, and the first start of a cluster, belong in {@code recovery}.
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
