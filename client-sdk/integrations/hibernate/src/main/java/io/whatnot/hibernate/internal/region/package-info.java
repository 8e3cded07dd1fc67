/** The regions that Hibernate asks for, and the values in them. */
@Internal
@NullMarked
package io.whatnot.hibernate.internal.region;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
