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
 *
 * <h2>Reading the state while it changes</h2>
 *
 * <p>All data is in path-copying ordered maps. The apply thread edits a new {@code State}, and publishes it with one
 * volatile write. It copies an object before the first change, and then edits the copy in place: {@code own(edit)}
 * returns the object itself if this edit has created it, or else a copy.
 *
 * <p>So readers take no lock. To write a snapshot, to serve a listing, or to start a watch, a thread just keeps a
 * reference to a {@code State}. To undo a failed command, the apply thread drops the new {@code State}.
 */
@NullMarked
@Internal
package io.whatnot.core.state;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
