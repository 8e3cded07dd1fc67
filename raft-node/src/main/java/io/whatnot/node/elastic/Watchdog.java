package io.whatnot.node.elastic;

import io.whatnot.node.raft.elastic.Seat;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices what an {@link OutOfMemoryError} of the application has broken here. It can end a thread of the node, which a
 * new seat mends. It can also leave a class unusable for the life of the JVM, which only a restart mends.
 *
 * <p>It counts looks, not time, so a process that stood still is not suspected.
 */
final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    static final long LOOK_MILLIS = 1_000;

    private static final long STUCK_LOOKS = Roster.STUCK_MILLIS / LOOK_MILLIS;
    private static final int STUCK_LOOKS_AFTER_ERROR = 5;

    /** For so long after the heap was full, that explains a fault. */
    private static final int SUSPICIOUS_LOOKS = 300;

    /** Longer than a recovery, and than the rest and the return of a node that has failed. */
    private static final int BROKEN_LOOKS = 45;

    private final Self self;
    private int exhaustions;
    private int suspiciousLooks;
    private long applied;
    private long leadersApplied;
    private int stuckLooks;
    private int brokenLooks;

    Watchdog(Self self) {
        this.self = self;
    }

    void heard(Report leader) {
        leadersApplied = leader.status().appliedIndex();
    }

    /**
     * Returns whether it has replaced the seat.
     *
     * @param isCutOff whether the client in this process gets no session
     */
    boolean look(boolean isCutOff) {
        if (self.room().exhaustions() > exhaustions) {
            if (suspiciousLooks == 0) {
                LOG.warn("the heap of this process was full. An OutOfMemoryError can break any library, so give it more"
                        + " heap, and start Java with -XX:+ExitOnOutOfMemoryError");
            }
            exhaustions = self.room().exhaustions();
            suspiciousLooks = SUSPICIOUS_LOOKS;
        }
        Seat.Status status = self.status();
        boolean hasLeader = status.serves() || self.contact() != null;
        boolean isBroken = (isCutOff && hasLeader) || !self.hasSeat();
        brokenLooks = isBroken && (suspiciousLooks > 0 || brokenLooks > 0) ? brokenLooks + 1 : 0;
        stuckLooks = hasLeader && isBehind(status) && status.appliedIndex() == applied ? stuckLooks + 1 : 0;
        applied = status.appliedIndex();
        long limit = suspiciousLooks > 0 ? STUCK_LOOKS_AFTER_ERROR : STUCK_LOOKS;
        suspiciousLooks = Math.max(0, suspiciousLooks - 1);
        if (stuckLooks < limit || status.lineup().allVoters().equals(Set.of(self.id()))) {
            return false; // the only voter may have the only copy
        }
        stuckLooks = 0;
        self.failed("it has applied no entry for " + limit + " s, although there are new ones");
        return true;
    }

    /** A follower's log says nothing: its entries may be uncommitted because the leader is stuck. */
    private boolean isBehind(Seat.Status status) {
        if (status.serves()) {
            return status.lastIndex() > status.appliedIndex();
        }
        // While the first snapshot arrives, nothing is applied.
        return status.appliedIndex() > 0 && leadersApplied > status.appliedIndex() && status.leader() != null;
    }

    /** Why only a restart helps; empty if none is needed. */
    String damage() {
        return brokenLooks < BROKEN_LOOKS
                ? ""
                : "its heap was full, and since then it has not worked for " + BROKEN_LOOKS + " s. Restart it, with"
                        + " more heap and with -XX:+ExitOnOutOfMemoryError";
    }
}
