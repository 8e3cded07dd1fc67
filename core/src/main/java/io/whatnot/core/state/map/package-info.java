/**
 * The ordered map that stores the whole state. It uses path copying, so a reference to a root is a snapshot.
 * Unpublished nodes are edited in place: Bagwell's and Hickey's transients, on a B+ tree.
 */
@NullMarked
@Internal
package io.whatnot.core.state.map;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
