/**
 * The replicated state machine: a function of the log and nothing else. {@link
 * io.whatnot.core.state.NamespaceStateMachine} applies entries, answers queries, and writes and reads images; on every
 * node and in every run the same log gives the same state, answers and events.
 *
 * <p>One package a concern: the trees of elements ({@code tree}), {@code lock} and {@code session}. Each has objects that own
 * their data, and knows none of the others. This package puts them together, in layers without a cycle:
 *
 * <ul>
 *   <li>{@code State} is all of it, and {@code Step} one command or deadline at work on it;
 *   <li>{@code Leases}, {@code Registrations}, {@code Namespaces}, {@code Pruning} and the classes of rules say what a change of
 *       one concern means for the others;
 *   <li>{@code Endings} spells out what crosses all of them: the end of a session, and of a namespace;
 *   <li>one class for each family of commands, such as {@code LeaseCommands}, carries them out; these don't call each other.
 * </ul>
 *
 * <p>There is no clock, randomness, thread, I/O or configuration here, and no walk over an unordered collection.
 */
@NullMarked
package io.whatnot.core.state;

import org.jspecify.annotations.NullMarked;
