/** The workloads, which are the same for all systems, and the loops that measure them. */
@NullMarked
package io.whatnot.compare.load;

import org.jspecify.annotations.NullMarked;
