/**
 * The ordered map that stores the whole state. It uses path copying, so a reference to a root is a snapshot.
 * Unpublished nodes are edited in place: Bagwell's and Hickey's transients, on a B+ tree.
 */
@NullMarked
package io.whatnot.core.state.map;

import org.jspecify.annotations.NullMarked;
