/** The registered elements of all namespaces: the trees, and the rules about what may be registered where. */
@NullMarked
@Internal
package io.whatnot.core.state.tree;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
