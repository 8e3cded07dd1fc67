/** {@code scripts/compare --catch-up}: compares the latency of locks before and while a follower loads a large snapshot. */
@NullMarked
package io.whatnot.compare.catchup;

import org.jspecify.annotations.NullMarked;
