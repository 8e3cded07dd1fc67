/** Measures what crowds of waiting requests, or of watches, cost a bystander: {@code scripts/compare --crowds}. */
@NullMarked
package io.whatnot.compare.crowds;

import org.jspecify.annotations.NullMarked;
