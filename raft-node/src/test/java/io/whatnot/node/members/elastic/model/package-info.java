/**
 * Elastic members as a model that is explored: Raft with joint configurations, the platform's record, and takeovers.
 * It has no code of JRaft or of the node. A set of members is a bit mask of their ids.
 *
 * <p>{@code ElasticModelTest} explores all states with up to four ids, and takes random walks with eight. Its model has
 * no clocks or snapshots, and its record is never deleted. So it does not check {@code trustAfter} or {@code whatnot
 * found}.
 *
 * <p>The fence has a model of its own, with clocks that drift, and messages that take any time. {@code FenceModelTest}
 * explores all its states with two voters, a client and an instance that takes over.
 */
@NullMarked
package io.whatnot.node.members.elastic.model;

import org.jspecify.annotations.NullMarked;
