/**
 * The replicated state machine: a function of the log and nothing else. On every node and in every run, the same log
 * gives the same state, answers and events. Start at {@code commands.NamespaceStateMachine}.
 *
 * <p>The packages are layers, and each uses only those before it:
 *
 * <ul>
 *   <li>each concern owns its data, and knows no other: {@code tree}, {@code lock}, {@code session}, {@code access}
 *       and {@code keys};
 *   <li>this package joins them: {@code State} is the whole state, and a {@code Step} is one change of it;
 *   <li>{@code rules} says what a change of one concern means for the others;
 *   <li>{@code commands} changes the state, {@code queries} reads it, and {@code image} stores it.
 * </ul>
 *
 * <p>There is no clock, randomness, thread, I/O or configuration here, and no walk over an unordered collection.
 */
@NullMarked
@Internal
package io.whatnot.core.state;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
