/**
 * Applies entries. {@code NamespaceStateMachine} fires the deadlines, and passes each command to the class of its
 * family, such as {@code LeaseCommands}. The families don't call each other.
 *
 * <h2>Adding a command</h2>
 *
 * <p>{@code PruneCommand.Touch} is a small example; search for it to find most of these places.
 *
 * <ol>
 *   <li>Add a record to a sealed family of {@code Command}. Its constructor checks everything that does not depend on
 *       the state, and {@code minLevel()} returns the new feature level. Add it to {@code CommandNamesTest}, because
 *       its name appears in metrics and the audit log.
 *   <li>Add its message to {@code whatnot.proto}, and map it in {@code RequestCodec}.
 *   <li>Execute it in the family's class in {@code core.state}, such as {@code PruneCommands}. Return a refusal as a
 *       result; don't throw.
 *   <li>Give it a right in {@code AccessRules}, and say in {@code MemoryLimit} whether it may run in a full cluster.
 *       {@code EveryRequestHasARuleTest} lists both. If its result can depend on what the user may not read, hide that
 *       in {@code Disclosure}, and add the command to {@code NoLeaksTest}.
 *   <li>Add it to the SDK: a default method in the API, its implementation, and its words in {@code RequestText}. Add
 *       it to the command line, and new JSON output to {@code JsonKeysTest}.
 *   <li>Add it to {@code Generated}, {@code Workload} and {@code ReferenceModel}, so that the random tests cover it,
 *       and write examples of its rules.
 *   <li>Describe it in docs/reference/semantics.md, and add its promises to promises.md.
 * </ol>
 *
 * <h2>Decisions</h2>
 *
 * <ul>
 *   <li><b>A transaction can't change a path twice</b>, as in etcd. Otherwise a watch would deliver a state that no
 *       revision has.
 *   <li><b>The elements in a transaction's answer are limited to 1 MiB</b>, because the cluster stores the answer for a
 *       retry.
 *   <li><b>A session that sends only heartbeats during a recovery ends with it.</b> The cluster may have forgotten a
 *       release, and that lock would stay for as long as the client runs.
 *   <li><b>A new epoch ends all key leases.</b> Their clients can't reclaim. The key of a lock may be forgotten while
 *       its key lease is remembered, and keep-alives would still succeed.
 *   <li><b>During a recovery the cluster grants no leases, not even to the owner of a covering lease.</b> The client
 *       can work under its reclaimed lease. A new lease would need extra rules for its end.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.core.state.commands;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
