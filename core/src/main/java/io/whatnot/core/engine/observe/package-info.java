/** Reports what a node applies, in logs and figures, and keeps a failed report from stopping the node. */
@NullMarked
@Internal
package io.whatnot.core.engine.observe;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
