/** The benchmarks of the command line: what they do, and how they are measured. */
@NullMarked
@Internal
package io.whatnot.cli.bench;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
