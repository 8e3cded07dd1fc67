/** The rules that span several concerns of the state. Commands, queries and images share them. */
@NullMarked
@Internal
package io.whatnot.core.state.rules;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
