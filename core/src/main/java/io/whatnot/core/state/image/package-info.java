/** Writes a state as the bytes of a snapshot, and reads it back. */
@NullMarked
@Internal
package io.whatnot.core.state.image;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
