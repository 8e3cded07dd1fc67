/**
 * What a node does as the leader: it admits requests, batches them into entries, keeps cluster time, and proposes an
 * entry when a deadline has passed. {@link io.whatnot.core.engine.leader.Leadership} opens a {@link
 * io.whatnot.core.engine.leader.LeaderTerm} for each term that this node leads, and that object owns all the rest.
 *
 * <p>This package does not depend on client streams.
 */
@NullMarked
@Internal
package io.whatnot.core.engine.leader;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
