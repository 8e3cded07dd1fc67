/** What may be stored. {@link Admission} decides, and each {@link Refusal} is a reason. What it does not know goes to the database. */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.admission;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
