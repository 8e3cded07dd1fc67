/** What {@code scripts/demo} shows: processes that share locks, and what becomes of them in trouble. */
@NullMarked
@Internal
package io.whatnot.samples.demo;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
