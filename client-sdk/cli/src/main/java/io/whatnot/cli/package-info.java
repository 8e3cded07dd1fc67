/** The command line: each command is a small program over the SDK. */
@NullMarked
@Internal
package io.whatnot.cli;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
