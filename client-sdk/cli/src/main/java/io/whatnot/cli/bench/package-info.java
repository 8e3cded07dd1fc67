/** What the benchmarks of the command line do and how they are measured; the commands themselves are outside. */
@NullMarked
@Internal
package io.whatnot.cli.bench;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
