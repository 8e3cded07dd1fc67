/** Steps of the build of whatnot-all. They are not in the jar. */
@NullMarked
package io.whatnot.build;

import org.jspecify.annotations.NullMarked;
