/**
 * Establishes a leader when nodes have no state: bootstrap, elections among voters that lost their log, their return to
 * full membership, and unsafe recovery. docs/amnesia.md has the rules.
 *
 * <p>Ordinary membership changes belong in {@code changes}.
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.recovery;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
