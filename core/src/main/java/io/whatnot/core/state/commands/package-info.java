/**
 * Applies entries. {@code NamespaceStateMachine} fires the deadlines, and passes each command to the class of its
 * family, such as {@code LeaseCommands}. The families don't call each other.
 */
@NullMarked
@Internal
package io.whatnot.core.state.commands;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
