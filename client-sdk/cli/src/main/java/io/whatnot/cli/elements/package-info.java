/** The commands that read, change, watch and export elements. */
@NullMarked
@Internal
package io.whatnot.cli.elements;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
