/** The recipes of docs/java.md, which shows each of these classes as it is. */
@NullMarked
@Internal
package io.whatnot.samples.recipes;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
