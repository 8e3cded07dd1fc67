/** Tells the values that callers can share from those that they could change, and copies the others. */
@NullMarked
@Internal
package io.whatnot.cache.internal.copy;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
