/** Reads arguments, and writes text, JSON and files, for all commands. */
@NullMarked
@Internal
package io.whatnot.cli.io;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
