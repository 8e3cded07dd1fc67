/** What a write outdates. {@link Dependents} knows which cached values read a table, and by which columns they find their rows. */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.invalidation;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
