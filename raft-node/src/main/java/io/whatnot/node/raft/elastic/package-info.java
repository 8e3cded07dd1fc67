/**
 * Raft for members that never come back: each is one run of a process, and keeps term, vote and log in memory. The
 * package {@code node.elastic} decides who is a member.
 */
@NullMarked
@Internal
package io.whatnot.node.raft.elastic;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
