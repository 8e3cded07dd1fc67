/**
 * The replicated state machine: a function of the log and nothing else. {@link
 * io.whatnot.core.state.NamespaceStateMachine} applies entries; on every
 * node and in every run the same log gives the same state, answers and events.
 *
 * <p>Each concern has its own package: {@code tree} (elements), {@code lock}, {@code session}, {@code access} and
 * {@code keys}. Each owns its data and does not depend on the others. This package combines them, in layers without cycles:
 *
 * <ul>
 *   <li>{@code State} is the whole state, and {@code Step} executes one command or deadline on it;
 *   <li>{@code Leases}, {@code Registrations}, {@code Namespaces}, {@code Pruning} and the classes of rules say what a change of
 *       one concern means for the others;
 *   <li>{@code Endings} ends sessions and drops namespaces, which affects all concerns;
 *   <li>one class for each family of commands, such as {@code LeaseCommands}, carries them out; these don't call each other.
 * </ul>
 *
 * <p>There is no clock, randomness, thread, I/O or configuration here, and no walk over an unordered collection.
 */
@NullMarked
@Internal
package io.whatnot.core.state;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
