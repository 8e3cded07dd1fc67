/** The recipes of docs/java.md, which shows each of these classes as it is. */
@NullMarked
package io.whatnot.samples.recipes;

import org.jspecify.annotations.NullMarked;
