/** Watches the host, and tells the application how its instance is. */
@NullMarked
@Internal
package io.whatnot.node.members.elastic.health;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
