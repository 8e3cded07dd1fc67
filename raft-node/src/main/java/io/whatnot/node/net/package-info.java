/** Listeners with connection limits, and connections to other nodes. */
@NullMarked
@Internal
package io.whatnot.node.net;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
