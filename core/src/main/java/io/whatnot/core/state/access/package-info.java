/** Users, their roles, and what these allow. */
@NullMarked
package io.whatnot.core.state.access;

import org.jspecify.annotations.NullMarked;
