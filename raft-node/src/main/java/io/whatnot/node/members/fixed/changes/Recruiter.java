package io.whatnot.node.members.fixed.changes;

import io.whatnot.core.engine.base.ReplicatedLog.MemberChange;
import io.whatnot.core.engine.base.ReplicatedLog.MemberChange.Action;
import io.whatnot.core.engine.base.ReplicatedLog.MemberOutcome;
import io.whatnot.core.time.Scheduler;
import io.whatnot.node.raft.v1.RaftMessages.WhoResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the nodes that gossip discovers: as voters until there are enough, then as learners. Removes learners that have
 * not answered for a configured time. The leader makes one change at a time, under the same rules as an operator's
 * changes. Gossip only suggests new members; gossip alone never causes a removal.
 */
public final class Recruiter {
    private static final Logger LOG = LoggerFactory.getLogger(Recruiter.class);

    private static final long PAUSE_MILLIS = 500;
    private static final long AGAIN_MILLIS = 10_000;
    private static final long STRANGER_AGAIN_MILLIS = 60_000;

    private final int voters;
    private final long deadMillis;
    private final Supplier<List<String>> found;
    private final Autopilot.Peers members;
    private final MembershipChanges.Consensus consensus;
    private final Autopilot.Changes changes;
    private final Scheduler scheduler;
    /** The retry time of each node that could not be added. */
    private final Map<String, Long> againNanos = new HashMap<>();

    /** For each learner that gossip no longer lists: when it last answered, or first went missing. */
    private final Map<String, Long> heardNanos = new HashMap<>();

    private volatile boolean closed;

    /**
     * @param voters the target number of voters
     * @param deadMillis how long a learner may be silent before it is removed
     * @param found supplies the Raft endpoints that gossip has discovered
     */
    public Recruiter(
            int voters,
            long deadMillis,
            Supplier<List<String>> found,
            Autopilot.Peers members,
            MembershipChanges.Consensus consensus,
            Autopilot.Changes changes,
            Scheduler scheduler) {
        this.voters = voters;
        this.deadMillis = deadMillis;
        this.found = found;
        this.members = members;
        this.consensus = consensus;
        this.changes = changes;
        this.scheduler = scheduler;
    }

    public void begin() {
        scheduler.scheduleStep(PAUSE_MILLIS, this::look);
    }

    public void close() {
        closed = true;
    }

    private synchronized void look() {
        if (closed) {
            return;
        }
        List<String> others = found.get();
        againNanos.keySet().retainAll(others);
        if (!consensus.leads()) {
            heardNanos.clear();
        } else {
            lookForTheDead(others);
        }
        if (consensus.leads() && !changes.isBusy()) {
            List<String> voting = consensus.voters();
            List<String> learning = consensus.learners();
            boolean isShort = voting.size() < voters;
            others.stream()
                    .filter(other -> !voting.contains(other) && (isShort || !learning.contains(other)))
                    .filter(this::isDue)
                    .min(Comparator.comparingLong(this::nanosUntilRetry)) // so that no node keeps the others waiting
                    .ifPresent(other -> members.ask(other)
                            .whenComplete((who, failure) -> scheduler.schedule(0, () -> take(other, who, isShort))));
        }
        scheduler.scheduleStep(PAUSE_MILLIS, this::look);
    }

    private void lookForTheDead(List<String> others) {
        List<String> missed = consensus.learners().stream()
                .filter(learner -> !others.contains(learner))
                .toList();
        heardNanos.keySet().retainAll(missed);
        long now = scheduler.nanoTime();
        for (String learner : missed) {
            long heard = heardNanos.computeIfAbsent(learner, first -> now);
            if (now - heard >= TimeUnit.MILLISECONDS.toNanos(deadMillis) && !changes.isBusy()) {
                LOG.warn("{} has not answered for {} ms, so it is removed", members.nameOf(learner), deadMillis);
                heardNanos.remove(learner);
                changes.change(new MemberChange(Action.REMOVE, learner, ""), result -> told(learner, result));
                return;
            }
            members.ask(learner).whenComplete((who, failure) -> heard(learner, who));
        }
    }

    private synchronized void heard(String learner, @Nullable WhoResponse who) {
        if (who != null) {
            heardNanos.replace(learner, scheduler.nanoTime());
        }
    }

    private boolean isDue(String other) {
        return nanosUntilRetry(other) <= 0;
    }

    private long nanosUntilRetry(String other) {
        Long again = againNanos.get(other);
        return again == null ? Long.MIN_VALUE : again - scheduler.nanoTime();
    }

    private synchronized void take(String raft, @Nullable WhoResponse who, boolean asVoter) {
        if (closed || !consensus.leads()) {
            return;
        }
        againNanos.put(raft, scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(AGAIN_MILLIS));
        if (who == null) {
            return;
        }
        if (MembershipRules.isOfAnotherCluster(who, consensus)) {
            againNanos.put(raft, scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STRANGER_AGAIN_MILLIS));
            LOG.error(
                    "{} belongs to another cluster of the same name, with the voters {}. Each cluster grants its own locks, so"
                            + " two clients can hold the same lock. Give one of them another name; or stop its nodes, and"
                            + " start them with empty data folders to join this cluster",
                    raft,
                    who.getVotersList());
            return;
        }
        if (!who.getJoined()) {
            againNanos.put(raft, scheduler.nanoTime()); // it is about to learn of this cluster
            return;
        }
        changes.change(
                new MemberChange(asVoter ? Action.ADD : Action.ADD_LEARNER, raft, ""), result -> told(raft, result));
    }

    private synchronized void told(String raft, MemberOutcome result) {
        if (result.kind() == MemberOutcome.Kind.DONE) {
            againNanos.remove(raft);
        } else {
            LOG.info("{} can't be added or removed now: {}", raft, result.problem());
        }
    }
}
