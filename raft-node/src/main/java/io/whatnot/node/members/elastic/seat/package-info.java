/**
 * Raft for members that never come back: each is one run of a process, and keeps term, vote and log in memory. The
 * package above decides who is a member.
 */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.seat;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
