/** What the commands share: the options that find the cluster, and the classes that they extend. */
@NullMarked
@Internal
package io.whatnot.cli.command;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
