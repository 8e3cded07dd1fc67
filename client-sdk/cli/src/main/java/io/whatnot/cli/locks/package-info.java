/** The commands that hold locks and claims, and those that show who holds them and who waits. */
@NullMarked
@Internal
package io.whatnot.cli.locks;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
