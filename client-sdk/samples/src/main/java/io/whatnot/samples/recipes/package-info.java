/** The recipes of docs/applications/java.md, which shows or links each of these classes. */
@NullMarked
@Internal
package io.whatnot.samples.recipes;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
