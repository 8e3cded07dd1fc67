/** A node's configuration: the settings, their sources, and their validation. */
@NullMarked
@Internal
package io.whatnot.node.config;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
