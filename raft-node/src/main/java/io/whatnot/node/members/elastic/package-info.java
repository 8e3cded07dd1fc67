/**
 * Decides who is a member of an elastic cluster, and when a cluster begins or goes on without a majority.
 *
 * <p>Each {@link io.whatnot.node.members.elastic.Instance} has a {@code Seeker}, which checks in with the leader or searches for
 * one, and tries a {@code Takeover} if there is none. The leader also has a {@code Steward}, which changes the members.
 * All of them run on one thread, the {@code Loop}, so they need no locks.
 */
@NullMarked
@Internal
package io.whatnot.node.members.elastic;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
