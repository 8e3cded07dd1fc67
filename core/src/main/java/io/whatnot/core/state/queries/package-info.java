/** Reads a published state on any thread, and leaves out what the user may not see. */
@NullMarked
@Internal
package io.whatnot.core.state.queries;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
