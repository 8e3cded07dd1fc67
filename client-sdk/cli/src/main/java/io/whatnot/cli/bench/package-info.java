/** What the benchmarks of the command line do and how they are measured; the commands themselves are outside. */
@NullMarked
package io.whatnot.cli.bench;

import org.jspecify.annotations.NullMarked;
