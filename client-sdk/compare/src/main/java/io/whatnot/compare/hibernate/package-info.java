/** The comparison of second-level caches, behind {@code scripts/compare --hibernate}. */
@NullMarked
package io.whatnot.compare.hibernate;

import org.jspecify.annotations.NullMarked;
