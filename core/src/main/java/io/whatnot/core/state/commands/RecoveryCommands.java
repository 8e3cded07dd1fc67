package io.whatnot.core.state.commands;

import io.whatnot.core.model.Actor;
import io.whatnot.core.model.Cause;
import io.whatnot.core.model.ClusterCommand;
import io.whatnot.core.model.ErrorCode;
import io.whatnot.core.model.FeatureLevel;
import io.whatnot.core.model.LeaseCommand;
import io.whatnot.core.model.LeaseId;
import io.whatnot.core.model.Request;
import io.whatnot.core.model.Result;
import io.whatnot.core.model.Result.Detail;
import io.whatnot.core.model.Result.Refused;
import io.whatnot.core.model.Revision;
import io.whatnot.core.model.SessionCommand;
import io.whatnot.core.model.WaitOutcome;
import io.whatnot.core.state.Deadline;
import io.whatnot.core.state.State;
import io.whatnot.core.state.Step;
import io.whatnot.core.state.access.Access;
import io.whatnot.core.state.lock.Lease;
import io.whatnot.core.state.lock.Owner;
import io.whatnot.core.state.lock.Pools;
import io.whatnot.core.state.lock.WaitingRequest;
import io.whatnot.core.state.map.OrderedMap;
import io.whatnot.core.state.rules.AccessRules;
import io.whatnot.core.state.rules.KeyNamespaces;
import io.whatnot.core.state.rules.Leases;
import io.whatnot.core.state.rules.Namespaces;
import io.whatnot.core.state.rules.RecoveryRules;
import io.whatnot.core.state.rules.SessionRules;
import io.whatnot.core.state.rules.TtlBounds;
import io.whatnot.core.state.rules.WaitCycles;
import io.whatnot.core.state.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a cluster that re-formed after a majority of its voters lost their state. A new epoch begins. Until every
 * lease that may have been lost has expired, the cluster grants only reclaimed leases and allows changes only under
 * them. So locks stay exclusive and tokens keep increasing, even if all state is lost.
 */
final class RecoveryCommands {
    /** The maximum number of voters whose loss of state is recorded. */
    static final int REJOINED_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryCommands.class);

    private RecoveryCommands() {}

    static Result execute(Step step, ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Epoch epoch -> begin(step, epoch);
            case ClusterCommand.Rejoined rejoined -> rejoined(step.state, rejoined);
            case ClusterCommand.SettleTtl settle -> {
                TtlBounds.settled(step.state, settle.revision()).setIn(step.state);
                yield new Result.Done(new Revision(step.state.revision));
            }
            case ClusterCommand.CompleteRecovery complete -> {
                if (complete.epoch() == step.state.epoch) {
                    SessionRules.endRecoveryEarly(step.state);
                }
                yield new Result.Done(new Revision(step.state.revision));
            }
            case ClusterCommand.Identify identify -> identify(step.state, identify);
            case ClusterCommand.BeginAccess _, ClusterCommand.ResolveWaits _ -> throw new AssertionError(command);
        };
    }

    private static Result identify(State state, ClusterCommand.Identify command) {
        if (state.clusterId == 0) {
            state.clusterId = command.id();
        }
        return new Result.Done(new Revision(state.revision));
    }

    private static Result begin(Step step, ClusterCommand.Epoch command) {
        State state = step.state;
        long epoch = command.term();
        if (epoch > Revision.EPOCH_MAX) {
            LOG.error(
                    "epoch {} can't begin: the last possible epoch is {}; this cluster accepts no more requests."
                            + " Export its data and bootstrap a new cluster",
                    epoch,
                    Revision.EPOCH_MAX);
            return new Refused(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    "epoch " + epoch + " can't begin: the last possible epoch is " + Revision.EPOCH_MAX);
        }
        long first = Math.max(Revision.startOf(epoch), command.firstRevision());
        if (epoch == state.epoch) {
            return new Result.Done(new Revision(first));
        }
        if (epoch < state.epoch || Revision.startOf(epoch) <= state.revision) {
            LOG.error(
                    "epoch {} can't begin: the cluster is already in epoch {}",
                    epoch,
                    Revision.epochOf(state.revision));
            return new Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "epoch " + epoch + " can't begin: the cluster is already in epoch "
                            + Revision.epochOf(state.revision));
        }
        if (state.isRecovering()) {
            state.removeDeadline(Deadline.ofRecovery(state.recoveringUntilMillis));
        }
        doubtUsers(state);
        state.epoch = epoch;
        state.revision = first;
        KeyNamespaces.beginEpoch(state);
        state.noteTtl(command.longestTtlMillis());
        state.sharedTtlMillis = 0; // this state may be old, and the disks may have less by now
        state.reclaimed = OrderedMap.empty();
        long waitMillis = command.firstRevision() == 0 ? state.longestTtlMillis : command.longestTtlMillis();
        if (command.firstRevision() != 0 && waitMillis == 0 && state.sessions.count() == 0) {
            RecoveryRules.giveUp(state); // a founding: nobody holds anything
            return new Result.Done(new Revision(state.revision));
        }
        // At least 1 ms, so that recovery always ends through a deadline, and never at the moment it begins.
        state.recoveringUntilMillis = step.now() + Math.max(1, waitMillis);
        state.addDeadline(Deadline.ofRecovery(state.recoveringUntilMillis));
        SessionRules.keepAlive(state, session -> true); // heartbeats may have been lost
        return new Result.Done(new Revision(state.revision));
    }

    /** Changes of users and roles may have been lost. Call before the epoch takes its revision. */
    private static void doubtUsers(State state) {
        Access access = state.access;
        if (access.isOn() && state.level() >= FeatureLevel.TWELFTH) {
            access.date(access.revision() != 0 ? access.revision() : state.revision, true);
        }
    }

    /** Ends recovery once all lost leases have expired, and grants waiting requests in order of arrival. */
    static void end(Step step) {
        RecoveryRules.giveUp(step.state);
        Leases.grantAll(step);
    }

    static Result reclaim(Step step, SessionCommand.Reclaim reclaim) {
        State state = step.state;
        Session known = state.sessions.get(reclaim.session());
        if (known != null && !known.secret().equals(reclaim.secret())) {
            return new Refused(ErrorCode.UNAUTHENTICATED, "that is not the secret of session " + reclaim.session());
        }
        if (known == null && !state.mayBeReclaimed(reclaim.session())) {
            return SessionRules.noSession(reclaim.session());
        }
        Refused unknown = AccessRules.refuseSession(state, reclaim.user());
        if (unknown != null) {
            return unknown;
        }
        if (known != null && !known.actor().user().equals(reclaim.user())) {
            return SessionRules.anothersSession(known.id());
        }
        if (state.isRecovering() && reclaim.epoch() != state.epoch) {
            return state.recoveringRefusal();
        }
        if (known == null) {
            Refused refused = remake(state, reclaim);
            if (refused != null) {
                return refused;
            }
        }
        List<Result.ReclaimedLease> leases = new ArrayList<>();
        for (SessionCommand.Held held : reclaim.held()) {
            leases.add(reclaim(step, new LeaseId(reclaim.session(), held.sequence()), held));
        }
        if (state.isRecovering()) {
            state.sessions.acknowledge(
                    new Request(reclaim.session(), 0, reclaim.mark(), List.of(), "", new SessionCommand.Heartbeat()));
            LeaseId session = new LeaseId(reclaim.session(), 0);
            if (!reclaim.more() && state.reclaimed.get(session) == null) {
                giveUpTheRest(step, reclaim);
                state.noteReclaimed(session, true);
            }
        }
        long deadline = SessionRules.keepAlive(state, state.sessions.require(reclaim.session()));
        return new Result.Reclaimed(deadline, leases);
    }

    /** Recreates a lost session with its old id. Ids are revisions, which only increase, so the id is still free. */
    private static @Nullable Refused remake(State state, SessionCommand.Reclaim reclaim) {
        if (state.sessions.get(reclaim.secret()) != null) {
            return new Refused(ErrorCode.UNAUTHENTICATED, "that is not the secret of session " + reclaim.session());
        }
        Refused full = SessionRules.refuseOneMore(state, reclaim.user());
        if (full != null) {
            return full;
        }
        Session session = state.sessions.open(
                new Actor(reclaim.name(), reclaim.session(), reclaim.user(), ""),
                reclaim.secret(),
                reclaim.ttlMillis(),
                state.timeMillis);
        state.addDeadline(SessionRules.deadlineOf(session));
        state.noteTtl(reclaim.ttlMillis());
        return null;
    }

    static Result.ReclaimedLease reclaim(Step step, LeaseId id, SessionCommand.Held held) {
        State state = step.state;
        Lease lease = state.locks.lease(id);
        if (lease == null && state.isRecovering() && state.reclaimed.get(id) == null) {
            lease = regrant(step, id, held);
        }
        if (lease == null || lease.token() != held.token().value()) {
            return new Result.ReclaimedLease(id.sequence(), false, 0);
        }
        if (state.isRecovering()) {
            state.noteReclaimed(id, true);
            lease = Leases.renewed(state, lease, lease.ttlMillis());
        }
        if (state.level() >= FeatureLevel.TWELFTH && lease.hasOwnOwner()) {
            Recalls.adopt(step, lease, held.owner()); // its recall or its adoption may have been lost
        }
        return new Result.ReclaimedLease(id.sequence(), true, lease.deadlineMillis());
    }

    /**
     * Grants a lost lease again, with its original token; returns null if that is not possible. An older conflicting
     * lease that was not reclaimed must have ended before the original grant. That ending was lost, so it is repeated
     * now. A conflicting lease that was reclaimed stays: one of the two clients reports a lease it does not hold.
     */
    private static @Nullable Lease regrant(Step step, LeaseId id, SessionCommand.Held held) {
        State state = step.state;
        LeaseCommand.Acquire asked = held.lease();
        Owner owner = held.owner().isEmpty()
                ? new Owner(id.session(), "", id.sequence())
                : new Owner(id.session(), held.owner(), 0);
        String user = state.sessions.require(id.session()).actor().user();
        if (isKnownToHaveEnded(state, id)
                || (state.access.isOn()
                        && !AccessRules.mayHold(state.access.rights(user), asked.namespace(), asked.targets()))
                || held.token().value() > Revision.startOf(state.epoch)
                || Leases.refuseToHoldMore(state, id.session(), asked.targets().size()) != null
                || Namespaces.refuseToHold(state, asked.namespace()) != null
                || !hasRoomFor(state, asked)) {
            return null;
        }
        List<Lease> inTheWay = state.locks.heldAgainst(asked.namespace(), asked.targets(), owner);
        for (Lease other : inTheWay) {
            if (RecoveryRules.isReclaimed(state, other.id())
                    || other.token() >= held.token().value()) {
                return null;
            }
        }
        state.sessions.forgetEnd(id.session(), id.sequence());
        WaitingRequest waiting = state.locks.waiting(id);
        if (waiting != null) {
            Leases.withdraw(step, waiting, WaitOutcome.GRANTED); // the request was granted, but the grant was lost
        }
        Leases.endLeases(step, inTheWay, Cause.EXPIRED);
        Namespaces.createIfMissing(step, asked.namespace());
        if (asked.isClaim()) {
            state.locks.pools().expect(poolOf(asked));
        }
        Lease lease = Leases.regrant(step, id, asked, owner, held.token().value());
        if (state.locks.isWaiting(owner)) {
            WaitCycles.cutDeadlocks(step);
        }
        return lease;
    }

    /**
     * Whether a lost claim fits into its pool together with the reclaimed claims. Other claims don't count: they may no
     * longer be held, and none remains after recovery. A lost pool accepts every claim, because its size is unknown.
     */
    private static boolean hasRoomFor(State state, LeaseCommand.Acquire asked) {
        Pools.Pool pool = asked.isClaim() ? state.locks.pools().at(poolOf(asked)) : null;
        long slots = asked.targets().get(0).slots();
        if (pool == null || pool.isLost() || pool.used() + slots <= pool.size()) {
            return true;
        }
        long used = slots;
        for (OrderedMap.Entry<LeaseId, Owner> claim : pool.claims()) {
            Lease lease = state.locks.lease(claim.key());
            if (lease != null && RecoveryRules.isReclaimed(state, lease.id())) {
                used += lease.targets().get(0).slots();
            }
        }
        return used <= pool.size();
    }

    private static Pools.Place poolOf(LeaseCommand.Acquire claim) {
        return new Pools.Place(
                claim.namespace(), Objects.requireNonNull(claim.targets().get(0).pool()));
    }

    /** Whether the state shows that the request was refused, or that its lease ended other than by expiry. */
    private static boolean isKnownToHaveEnded(State state, LeaseId id) {
        Session session = state.sessions.require(id.session());
        if (session.answers().containsKey(id.sequence())) {
            return true;
        }
        Session.End end = session.ends().get(id.sequence());
        return end != null
                && !(end.result() instanceof Refused refused
                        && refused.detail().equals(new Detail.Ended(Cause.EXPIRED)));
    }

    /** Ends the leases and requests that the client no longer lists: their release or cancellation was lost. */
    private static void giveUpTheRest(Step step, SessionCommand.Reclaim reclaim) {
        State state = step.state;
        Set<Long> outstanding = new TreeSet<>(reclaim.outstanding());
        for (Lease lease : state.locks.leasesOf(reclaim.session())) {
            if (!RecoveryRules.isReclaimed(state, lease.id())
                    && !outstanding.contains(lease.id().sequence())) {
                Leases.endLeases(step, List.of(lease), Cause.REQUEST);
                state.sessions.bury(reclaim.session(), lease.id().sequence());
            }
        }
        for (WaitingRequest waiting : state.locks.waitingOf(reclaim.session())) {
            if (!outstanding.contains(waiting.id().sequence())) {
                Leases.withdraw(step, waiting, WaitOutcome.CANCELLED);
                state.sessions.bury(reclaim.session(), waiting.id().sequence());
            }
        }
    }

    private static Result rejoined(State state, ClusterCommand.Rejoined command) {
        state.noteRejoined(command.voter(), new State.Rejoined(command.incarnation(), command.term()));
        if (state.rejoined.size() > REJOINED_MAX) {
            OrderedMap.Entry<String, State.Rejoined> oldest = null;
            for (OrderedMap.Entry<String, State.Rejoined> each : state.rejoined) {
                if (oldest == null || each.value().term() < oldest.value().term()) {
                    oldest = each;
                }
            }
            if (oldest != null) {
                state.forgetRejoined(oldest.key());
            }
        }
        return new Result.Done(new Revision(state.revision));
    }
}
