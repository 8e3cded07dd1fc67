/** The key namespaces: their keys in byte order, the history of their changes, and their key leases. */
@NullMarked
@Internal
package io.whatnot.core.state.keys;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
