/**
 * Establishes a leader when nodes have no state: bootstrap, elections among voters that lost their log, their return to
 * full membership, and unsafe recovery. rules.md has the rules.
 *
 * <p>Ordinary membership changes belong in {@code changes}.
 *
 * <h2>The implementation</h2>
 *
 * <p>{@code Elections}, {@code LostState}, {@code Rejoin}, {@code LeaderActivation} and {@code Bootstrap} implement the
 * rules beside JRaft, and their comments say how. {@code RecoveryCommands} and {@code RecoveryRules} are the state
 * machine's part of a new epoch, and {@code Reclaiming} is the SDK's part. {@code TtlBounds}, {@code StoredTtl} and
 * {@code TtlSharing} decide how long it lasts.
 *
 * <h2>Cases beyond the rules</h2>
 *
 * <ul>
 *   <li><b>The leader's own entry.</b> JRaft itself appends the first entry of a term, before the epoch. This is
 *       harmless because the leader stays an amnesiac until the epoch is in its log. It appends nothing else before the
 *       epoch, and serves no requests until the epoch is committed.
 *   <li><b>Removing a voter needs a joint configuration.</b> Suppose that B leads A, B and C, removes A without one,
 *       and crashes. Then B and C are "all voters", and can elect B without an entry that only A still has. JRaft 1.4.1
 *       appends a new configuration only after both majorities have committed the joint one.
 *       {@code RaftLogTest.oneVoterIsChangedByWayOfBothConfigurations} fails if a version of JRaft behaves differently.
 *   <li><b>Members can't change while a voter is down.</b> The implementation has one exception, which is not in the
 *       model: a silent voter can be removed even if others are silent too. Otherwise, two dead voters of five could
 *       never be removed. This never makes a majority smaller than the set of voters that have their data.
 *   <li><b>A configuration that only one amnesiac knows</b> invalidates the votes that other candidates need, so no
 *       leader can be elected. A node that learns of a newer configuration must adopt it, or an operator must force a
 *       new quorum.
 *   <li><b>After an unsafe recovery</b>, the remaining voters vote as amnesiacs until they have caught up. They may
 *       have less data than the dead voters had, so they must not elect a leader without an epoch. The model does not
 *       contain this case.
 * </ul>
 */
@NullMarked
@Internal
package io.whatnot.node.members.fixed.recovery;

import io.whatnot.core.annotation.Internal;
import org.jspecify.annotations.NullMarked;
