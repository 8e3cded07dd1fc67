/**
 * A node's data folder: the metadata, and the log if it is on disk. This package decides whether a restart has lost
 * state.
 *
 * <p>It never contacts other nodes. The handling of lost state belongs in {@code recovery}.
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.folder;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
