/**
 * How a cluster comes to have a leader when nodes remember nothing: its first start, elections among voters that lost their log, their
 * return to full membership, and an operator's last resort. docs/amnesia.md has the rules.
 *
 * <p>Ordinary changes of members belong in {@code membership}.
 */
@NullMarked
package io.whatnot.node.raft.recovery;

import org.jspecify.annotations.NullMarked;
