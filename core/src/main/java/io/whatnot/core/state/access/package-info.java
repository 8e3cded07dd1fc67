/** Users, their roles, and what these allow. */
@NullMarked
@Internal
package io.whatnot.core.state.access;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
