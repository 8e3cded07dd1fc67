package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.engine.base.ReplicatedLog.MemberChange;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a voter that has not answered for a configured time with a learner that has caught up. The leader replaces
 * one voter at a time, under the same rules as an operator's changes: never below a quorum, and never while another
 * voter has lost state. The timeout restarts with each new leader.
 */
public final class Autopilot {
    private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

    private static final long PAUSE_MILLIS = 1_000;
    /** A learner that lags by more than this number of entries is not promoted yet. */
    private static final long BEHIND_MAX = 1_000;

    /** The other nodes. */
    interface Peers {
        /** Requests the identity and status of the node at this endpoint. Fails if it does not answer. */
        CompletableFuture<WhoResponse> ask(String raft);

        /** The node's display name. */
        String nameOf(String raft);
    }

    /** Executes membership changes. */
    interface Changes {
        /** Whether a change is in progress. */
        boolean isBusy();

        void change(MemberChange change, Consumer<MemberOutcome> told);
    }

    private final long deadMillis;
    private final String self;
    private final Peers members;
    private final MembershipChanges.Consensus consensus;
    private final Changes changes;
    private final Scheduler scheduler;
    /** When each voter last answered or, if it has not answered, was first queried. */
    private final Map<String, Long> heardNanos = new HashMap<>();

    /** The learners that had caught up when they answered last. */
    private final Set<String> caughtUp = new HashSet<>();

    private volatile boolean closed;

    /** @param deadMillis how long a voter may be silent before it is replaced; 0 disables replacement */
    public Autopilot(
            long deadMillis,
            String self,
            Peers members,
            MembershipChanges.Consensus consensus,
            Changes changes,
            Scheduler scheduler) {
        this.deadMillis = deadMillis;
        this.self = self;
        this.members = members;
        this.consensus = consensus;
        this.changes = changes;
        this.scheduler = scheduler;
    }

    public void begin() {
        if (deadMillis > 0) {
            scheduler.scheduleStep(PAUSE_MILLIS, this::look);
        }
    }

    public void close() {
        closed = true;
    }

    private synchronized void look() {
        if (closed) {
            return;
        }
        if (consensus.leads()) {
            List<String> voters = consensus.voters();
            heardNanos.keySet().retainAll(voters);
            caughtUp.retainAll(consensus.learners());
            voters.stream().filter(voter -> !voter.equals(self)).forEach(this::listen);
            consensus.learners().forEach(this::listen);
            replaceWhoIsDead(voters);
        } else {
            heardNanos.clear();
            caughtUp.clear();
        }
        scheduler.scheduleStep(PAUSE_MILLIS, this::look);
    }

    private void listen(String raft) {
        heardNanos.putIfAbsent(raft, scheduler.nanoTime());
        // Compute the target now: until the answer is handled, the log may grow by more than BEHIND_MAX a second.
        long wanted = consensus.appliedIndex() - BEHIND_MAX;
        members.ask(raft).whenComplete((who, failure) -> heard(raft, who, wanted));
    }

    private synchronized void heard(String raft, @Nullable WhoResponse who, long wanted) {
        if (who != null) {
            heardNanos.put(raft, scheduler.nanoTime());
        }
        if (who != null
                && !who.getAmnesiac()
                && who.getAppliedIndex() >= wanted
                && consensus.learners().contains(raft)) {
            caughtUp.add(raft);
        } else {
            caughtUp.remove(raft);
        }
    }

    private void replaceWhoIsDead(List<String> voters) {
        if (changes.isBusy()) {
            return;
        }
        long now = scheduler.nanoTime();
        for (String voter : voters) {
            Long heard = heardNanos.get(voter);
            if (voter.equals(self) || heard == null || now - heard < TimeUnit.MILLISECONDS.toNanos(deadMillis)) {
                continue;
            }
            String learner = waiting();
            if (learner == null) {
                LOG.debug(
                        "{} is dead, but there is no learner that has caught up and could replace it",
                        members.nameOf(voter));
                return;
            }
            LOG.warn(
                    "{} has not answered for {} ms, so {} replaces it",
                    members.nameOf(voter),
                    TimeUnit.NANOSECONDS.toMillis(now - heard),
                    members.nameOf(learner));
            changes.change(
                    new MemberChange(MemberChange.Action.REPLACE, voter, learner),
                    result -> LOG.info("result of replacing {}: {}", members.nameOf(voter), result));
            return;
        }
    }

    /** The first learner, by endpoint, that has caught up. */
    private @Nullable String waiting() {
        return caughtUp.stream().sorted().findFirst().orElse(null);
    }
}
