/** Lets the SDK start a cluster node in the application's process without depending on server code. */
@NullMarked
@Internal
package io.whatnot.core.embedded;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
