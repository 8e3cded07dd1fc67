package io.whatnot.node.members.elastic.health;

import io.whatnot.node.members.elastic.base.Loop;
import io.whatnot.node.members.elastic.base.Report;
import io.whatnot.node.members.elastic.base.ThisInstance;
import io.whatnot.node.members.elastic.changes.Plan;
import io.whatnot.node.members.elastic.seat.Membership;
import io.whatnot.node.members.elastic.seat.Seat;
import org.jspecify.annotations.Nullable;

/**
 * Whether an old instance may be stopped for this one: it has the data, or the cluster has all the copies that it wants
 * without it. Once that is so, it stays so. It needs only the leader's report, so it works with a leader of any release.
 */
final class Readiness {
    /** A learner is ready as a voter. While the record can't be written it gets no vote, but it does have the data. */
    private static final long VOTE_MILLIS = 15_000;

    private final Loop loop;
    private final ThisInstance self;

    /** The leader's status at the last check-in; null if there was none. */
    private Seat.@Nullable Status leaders;

    private boolean hasData;
    private long hasDataSince;
    private boolean isReady;

    Readiness(Loop loop, ThisInstance self) {
        this.loop = loop;
        this.self = self;
    }

    /** It has the data if it has applied what the leader had applied at the check-in before. */
    void heard(Report leader) {
        if (!hasData) {
            hasDataSince = loop.now();
        }
        long mark = (leaders == null ? leader.status() : leaders).appliedIndex();
        hasData = self.replica() == Report.Replica.RUNNING && self.status().appliedIndex() >= mark;
        leaders = leader.status();
    }

    /**
     * Empty if it is ready.
     *
     * @param waitsFor why it has no cluster, if that is known
     */
    String problem(String waitsFor) {
        String problem = isReady ? "" : problemNow(waitsFor);
        isReady = problem.isEmpty();
        return problem;
    }

    /** Whether it would become ready now, if it were new. */
    boolean holdsNow() {
        return problemNow("").isEmpty();
    }

    private String problemNow(String waitsFor) {
        if (self.status().serves()) {
            return "";
        }
        Seat.Status leader = leaders;
        if (leader == null || self.contact() == null) {
            return "it has no cluster yet" + (waitsFor.isEmpty() ? "" : ": " + waitsFor);
        }
        String obstacle = self.obstacle();
        if (!obstacle.isEmpty()) {
            return "it can't take the data: " + obstacle;
        }
        Membership membership = leader.membership();
        boolean hasAllVoters = membership.voters().size() >= Plan.VOTERS;
        if (self.replica() == Report.Replica.NONE) {
            boolean isSpare = membership.learners().size() >= Plan.LEARNERS
                    || !self.room().shortage().isEmpty();
            return hasAllVoters && isSpare ? "" : "it waits for its turn to copy the data";
        }
        if (!hasData) {
            return "it is copying the data, and has " + self.status().appliedIndex() + " of " + leader.appliedIndex()
                    + " entries. If that does not grow, check that the leader can reach both of its ports";
        }
        return membership.voters().contains(self.id()) || hasAllVoters || loop.now() - hasDataSince >= VOTE_MILLIS
                ? ""
                : "it has the data, and is about to become a voter";
    }
}
