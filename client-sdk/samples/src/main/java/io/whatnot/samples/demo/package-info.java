/** What {@code scripts/demo} shows: processes that share locks, and what becomes of them in trouble. */
@NullMarked
package io.whatnot.samples.demo;

import org.jspecify.annotations.NullMarked;
